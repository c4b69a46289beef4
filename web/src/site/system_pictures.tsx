// A drawing of each system's idea, for the start page. All have the same view box.
import type { ComponentChildren, FunctionComponent } from "preact";

interface Point {
  x: number;
  y: number;
}

interface Drawn extends Point {
  /** The class that colours it. */
  tone?: string;
  text: string;
}

const Text = ({ x, y, tone = "", text }: Drawn) => (
  <text x={x} y={y} class={tone}>
    {text}
  </text>
);

const Disc = ({ x, y, tone = "", text }: Drawn) => (
  <g class={tone}>
    <circle cx={x} cy={y} r={15} />
    <Text x={x} y={y} text={text} />
  </g>
);

const Cell = ({ x, y, tone = "", text, width = 28 }: Drawn & { width?: number }) => (
  <g class={tone}>
    <rect x={x - width / 2} y={y - 12} width={width} height={24} rx={4} />
    <Text x={x} y={y} text={text} />
  </g>
);

function Arrow({ from, to, tone }: { from: number[]; to: number[]; tone: string }) {
  const [dx, dy] = [to[0] - from[0], to[1] - from[1]];
  const length = Math.hypot(dx, dy);
  return (
    <path
      class={tone}
      d={`M0 0H${length}m-6 -4l6 4l-6 4`}
      transform={`translate(${from}) rotate(${(180 * Math.atan2(dy, dx)) / Math.PI})`}
    />
  );
}

const Frame = ({ children }: { children: ComponentChildren }) => (
  <svg class="system-picture" viewBox="0 0 220 150" aria-hidden="true">
    {children}
  </svg>
);

const LOGS = [
  [1, 1, 1, 2, 2],
  [1, 1, 1, 2],
  [1, 1],
];

const Raft = () => (
  <Frame>
    {LOGS.map((terms, row) => (
      <>
        <Disc x={26} y={32 + 43 * row} tone={["good", "", "bad"][row]} text={`n${row + 1}`} />
        {terms.map((term, i) => (
          <Cell
            x={68 + 32 * i}
            y={32 + 43 * row}
            tone={term > 1 ? "doubt" : "accent"}
            text={`${term}`}
          />
        ))}
      </>
    ))}
  </Frame>
);

const TwoPhaseCommit = () => (
  <Frame>
    <Cell x={110} y={26} width={96} tone="good" text="COMMIT" />
    <Arrow from={[58, 104]} to={[90, 44]} tone="violet" />
    <Arrow from={[162, 104]} to={[130, 44]} tone="violet" />
    <Text x={50} y={70} tone="violet" text="yes" />
    <Text x={170} y={70} tone="violet" text="yes" />
    <Cell x={54} y={122} width={76} text="a1: −8" />
    <Cell x={166} y={122} width={76} text="a2: +8" />
  </Frame>
);

const Calvin = () => (
  <Frame>
    {["T1", "T2", "T3", "T4"].map((text, i) => (
      <Cell x={53 + 38 * i} y={26} width={34} tone="doubt" text={text} />
    ))}
    {[40, 110, 180].map((x, i) => (
      <>
        <Arrow from={[110 + (x - 110) / 3, 46]} to={[x - (x - 110) / 6, 98]} tone="doubt" />
        <Disc x={x} y={119} text={`n${i + 1}`} />
      </>
    ))}
  </Frame>
);

const Saga = () => (
  <Frame>
    {["reserve", "book", "pay"].map((text, i) => (
      <Cell x={38 + 72 * i} y={75} width={66} tone={i < 2 ? "good" : "bad"} text={text} />
    ))}
    <Text x={110} y={28} tone="good" text="do" />
    <Arrow from={[30, 44]} to={[190, 44]} tone="good" />
    <Arrow from={[190, 106]} to={[30, 106]} tone="violet" />
    <Text x={110} y={122} tone="violet" text="undo" />
  </Frame>
);

const Crdt = () => (
  <Frame>
    <Cell x={52} y={26} width={70} tone="accent" text="apple" />
    <Cell x={168} y={26} width={70} tone="violet" text="pear" />
    <path class="bad" d="M110 8v52" stroke-dasharray="3 5" />
    <Arrow from={[58, 46]} to={[92, 102]} tone="accent" />
    <Arrow from={[162, 46]} to={[128, 102]} tone="violet" />
    <Cell x={110} y={122} width={112} tone="good" text="apple, pear" />
  </Frame>
);

export const SYSTEM_PICTURES = new Map<string, FunctionComponent>(
  Object.entries({
    raft: Raft,
    two_phase_commit: TwoPhaseCommit,
    calvin: Calvin,
    saga: Saga,
    crdt: Crdt,
  }),
);
