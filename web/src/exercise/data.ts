// The exercises of the static site. tools/wasm/grader/write_exercises.mjs writes their files.

export interface ListedExercise {
  name: string;
  title: string;
}

/** exercises/index.json, in the order of the course. */
export type Catalogue = ListedExercise[];

export interface Part {
  name: string;
  points: number;
  seeds: number;
}

/** exercises/NAME.json */
export interface Exercise extends ListedExercise {
  /** The README as HTML. */
  task: string;
  /** The address of the course that leads through the exercise, if there is one. */
  course?: string;
  parts: Part[];
  /** What `seedbed learn start` writes, by the paths in the learner's folder. */
  files: Record<string, string>;
  /** The paths of the learner's program and of its library. */
  source: string;
  library: string;
  /** The fields of each request to the grader; see tools/wasm/grader/grader.cc. */
  definition: { revision: string };
}

export async function loadFile<Data>(name: string): Promise<Data> {
  const response = await fetch(`exercises/${name}.json`, { cache: "no-cache" }).catch(() => null);
  if (!response?.ok) throw new Error("The exercises could not be loaded. Try to reload.");
  return response.json();
}
