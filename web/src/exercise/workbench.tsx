// The page of one exercise: its task and its results, beside the editor.
import { useState } from "preact/hooks";
import { useTheme } from "../theme";
import type { Exercise, ListedExercise, Part } from "./data";
import { Editor } from "./editor";
import { Failure } from "./failure";
import { type Grading, useGrading } from "./grading";
import { Points } from "./points";
import { type Work, downloadFolder, useWork } from "./work";

// A narrow window has the editor as a further tab.
type Tab = "Task" | "Course" | "Library" | "Code" | "Results";

interface WorkbenchProps {
  exercise: Exercise;
  next?: ListedExercise;
}

interface ResultsProps extends WorkbenchProps {
  grading: Grading;
  program: string;
  selected: string;
  onSelect(part: string): void;
  onGrade(parts: Part[]): void;
  palette: ReturnType<typeof useTheme>[0];
}

function Results(props: ResultsProps) {
  const { exercise, next, grading, program, selected, palette } = props;
  const [hintsGiven, setHintsGiven] = useState<Record<string, number>>({});
  const result = grading.results[selected];
  const mistake = result?.mistake ?? "";
  const given = hintsGiven[mistake] ?? 0;
  const isSolved = exercise.parts.every(
    ({ name }) => grading.results[name]?.passed && grading.results[name].program === program,
  );
  return (
    <>
      <Points {...props} />
      {grading.problem && (
        <p class="banner" role="alert">
          {grading.problem}
        </p>
      )}
      {result?.passed === false && (
        <Failure
          part={selected}
          result={result}
          palette={palette}
          hintsGiven={given}
          onHint={() => setHintsGiven({ ...hintsGiven, [mistake]: given + 1 })}
        />
      )}
      {isSolved && (
        <p class="solved">
          All parts pass on the practice seeds. To hand in your work, press <b>Download</b>.{" "}
          {next && <a href={`?exercise=${next.name}`}>The next exercise is {next.name}.</a>}
        </p>
      )}
    </>
  );
}

function CodePane({ exercise, work, onGrade }: WorkbenchProps & { work: Work; onGrade(): void }) {
  const skeleton = exercise.files[exercise.source];
  const startAgain = () =>
    confirm("Replace your program by the skeleton?") && work.change(skeleton);
  return (
    <section class="code">
      <div class="heading">
        <b>{exercise.source}</b>
        {work.isSaved ? (
          <span class="muted">saved in this browser</span>
        ) : (
          <span class="bad" role="alert">
            This browser does not save it. Download it before you leave.
          </span>
        )}
        <button onClick={startAgain}>Start again</button>
      </div>
      <Editor text={work.program} label="Your program" onChange={work.change} onGrade={onGrade} />
    </section>
  );
}

export function Workbench({ exercise, next }: WorkbenchProps) {
  const [palette, toggleTheme] = useTheme();
  const work = useWork(exercise);
  const grading = useGrading(exercise);
  const [tab, setTab] = useState<Tab>("Task");
  const [selected, onSelect] = useState("");
  const { program } = work;
  const onGrade = (parts = exercise.parts) => {
    setTab("Results");
    if (!grading.running) void grading.grade(parts, program, onSelect);
  };
  const tabs: Tab[] = ["Task", "Course", "Library", "Code", "Results"];
  const results = { exercise, next, grading, program, selected, onSelect, onGrade, palette };
  return (
    <>
      <header class="heading">
        <a href="exercise.html">Exercises</a>
        <h1>
          {exercise.name} <span class="muted">{exercise.title}</span>
        </h1>
        <button
          class="primary"
          title="Ctrl-Enter"
          onClick={grading.running ? grading.stop : () => onGrade()}
        >
          {grading.running ? "Stop" : "Grade"}
        </button>
        <button onClick={() => downloadFolder(exercise, program, grading.results)}>Download</button>
        <button class="theme" onClick={toggleTheme}>
          Theme
        </button>
      </header>
      <main class="workbench" data-tab={tab}>
        <nav aria-label="Views">
          {tabs.map(
            (name) =>
              (name !== "Course" || exercise.course) && (
                <button data-name={name} aria-current={name === tab} onClick={() => setTab(name)}>
                  {name}
                </button>
              ),
          )}
        </nav>
        {/* The site's build has made this from the README, with any markup of its own as text. */}
        <article class="pane task prose" dangerouslySetInnerHTML={{ __html: exercise.task }} />
        {exercise.course && <iframe class="pane course" title="The course" src={exercise.course} />}
        <div class="pane library">
          {tab === "Library" && (
            <Editor text={exercise.files[exercise.library]} label="The library" />
          )}
        </div>
        <div class="pane results">
          <Results {...results} />
        </div>
        <CodePane exercise={exercise} work={work} onGrade={() => onGrade()} />
      </main>
    </>
  );
}
