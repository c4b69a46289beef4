// Grading: the marks that the page shows, and the hook that gets them from the grader.
import { useMemo, useState } from "preact/hooks";
import type { Exercise, Part } from "./data";
import { Grader, type Mark } from "./grader";

/** A mark, and the text of the program that has earned it. */
export type Result = Mark & { program: string };

export interface Grading {
  /** By the names of the parts. */
  results: Record<string, Result>;
  /** The part under way. `seeds` have passed; it is null while the grader loads. */
  running: { part: string; seeds: number | null } | null;
  problem: string;
  /** `onFailure` gets the first of `parts` that fails. */
  grade(parts: Part[], program: string, onFailure: (part: string) => void): Promise<void>;
  stop(): void;
}

export function useGrading(exercise: Exercise): Grading {
  const grader = useMemo(() => new Grader(exercise), [exercise]);
  const [results, setResults] = useState<Grading["results"]>({});
  const [running, setRunning] = useState<Grading["running"]>(null);
  const [problem, setProblem] = useState("");

  const grade: Grading["grade"] = async (parts, program, onFailure) => {
    setProblem("");
    let hasFailed = false;
    try {
      for (const { name } of parts) {
        setRunning({ part: name, seeds: null });
        const mark = await grader.mark(name, program, (seeds) => setRunning({ part: name, seeds }));
        if (!mark) break;
        if (mark.is_error) throw new Error(mark.message);
        setResults((known) => ({ ...known, [name]: { ...mark, program } }));
        if (!mark.passed && !hasFailed) onFailure(name);
        hasFailed ||= !mark.passed;
      }
    } catch (error) {
      setProblem(`The grader has failed, so there is no result: ${(error as Error).message}`);
    }
    setRunning(null);
  };
  return { results, running, problem, grade, stop: () => grader.stop() };
}
