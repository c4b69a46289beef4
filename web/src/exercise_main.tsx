// The exercises of the static site: their list, or the one that the address names. An address has
// only that name, so a link cannot carry code.
import { render } from "preact";
import { type Catalogue, type Exercise, loadFile } from "./exercise/data";
import { Workbench } from "./exercise/workbench";
import { missingFeature } from "./site/worker";
import { useTheme } from "./theme";

function ExerciseList({ catalogue, problem }: { catalogue: Catalogue; problem: string }) {
  useTheme();
  return (
    <main class="prose list">
      <a href="index.html">All systems</a>
      <h1>Exercises in Python</h1>
      {problem && (
        <p class="banner" role="alert">
          {problem}
        </p>
      )}
      <p>
        You write one node of a distributed system. Seedbed runs several copies of it in this
        browser, loses their messages, crashes them, and shows you a run that goes wrong.
      </p>
      <ol>
        {catalogue.map(({ name, title }) => (
          <li>
            <a href={`?exercise=${name}`}>{name}</a>: {title}
          </li>
        ))}
      </ol>
      <p>
        <a href="course/index.html">A course</a> leads you through the exercise raft.
      </p>
    </main>
  );
}

async function start(root: HTMLElement) {
  let catalogue: Catalogue = [];
  let problem = missingFeature();
  try {
    if (location.protocol !== "file:") catalogue = await loadFile<Catalogue>("index");
    const name = new URLSearchParams(location.search).get("exercise");
    if (name !== null && !problem) {
      const position = catalogue.findIndex((one) => one.name === name);
      if (position < 0) throw new Error(`This site has no exercise "${name}".`);
      const exercise = await loadFile<Exercise>(name);
      document.title = `${name} · Seedbed`;
      return render(<Workbench exercise={exercise} next={catalogue[position + 1]} />, root);
    }
  } catch (error) {
    problem = (error as Error).message;
  }
  render(<ExerciseList catalogue={catalogue} problem={problem} />, root);
}

void start(document.getElementById("app")!);
