// A learner's work: the program in the browser's storage, and the folder to download.
import { strToU8, zipSync } from "fflate";
import { useEffect, useState } from "preact/hooks";
import type { Exercise } from "./data";
import type { Result } from "./grading";

export interface Work {
  program: string;
  /** False if the browser has refused to store the program. */
  isSaved: boolean;
  change(program: string): void;
}

/** The program follows the edits in other tabs, so that no tab overwrites newer work. */
export function useWork({ name, files, source }: Exercise): Work {
  // Several sites may share a host.
  const key = `seedbed ${location.pathname} ${name}`;
  const stored = () => {
    try {
      return localStorage.getItem(key);
    } catch {
      return null;
    }
  };
  const [program, setProgram] = useState(() => stored() ?? files[source]);
  const [isSaved, setSaved] = useState(true);
  useEffect(() => {
    window.onstorage = () => setProgram((own) => stored() ?? own);
    window.onbeforeunload = isSaved ? null : (event) => event.preventDefault();
  }, [isSaved]);
  const change = (text: string) => {
    setProgram(text);
    try {
      localStorage.setItem(key, text);
      setSaved(true);
    } catch {
      setSaved(false);
    }
  };
  return { program, isSaved, change };
}

export const reproducerPath = (part: string) => `revealed/${part}.repro`;

/** Saves NAME.zip, with the folder of `seedbed learn start` and this program's failing runs. */
export function downloadFolder(
  exercise: Exercise,
  program: string,
  results: Record<string, Result>,
) {
  const files = { ...exercise.files, [exercise.source]: program };
  for (const [part, result] of Object.entries(results)) {
    if (result.reproducer && result.program === program)
      files[reproducerPath(part)] = result.reproducer;
  }
  const entries = Object.entries(files).map(([path, text]) => [
    `${exercise.name}/${path}`,
    strToU8(text),
  ]);
  const archive = zipSync(Object.fromEntries(entries)) as Uint8Array<ArrayBuffer>;
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([archive], { type: "application/zip" }));
  link.download = `${exercise.name}.zip`;
  link.click();
}
