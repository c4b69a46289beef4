// The nodes of an exercise in Pyodide: what the supervisor gives a program, as far as a browser
// can. imports.js calls start(), step() and end(), and incarnations.py runs the learner's code.

const SIGINT = 2;
// Python asks for signals very often, so only some of its questions read the clock.
const QUESTIONS_PER_READING = 500;
// A loop that waits for the clock must see it advance.
const MS_PER_READING = 0.001;
// As in sim/os/supervisor/epoch.h. A clock that a fault sets back must not become negative.
const START_MS = { wall_ms: Date.UTC(2024, 0, 1), now_ms: 1e9 };
const PRIVATE_FOLDERS = ["work", "tmp"];
const realNow = performance.now.bind(performance);

/** Returns a function that fills arrays with bytes that follow from `text`. It is Mulberry32. */
function entropyFrom(text) {
  let state = 0;
  for (const letter of text) state = Math.imul(state ^ letter.codePointAt(0), 16777619);
  return (bytes) => {
    for (let i = 0; i < bytes.length; i++) {
      state = (state + 0x6d2b79f5) | 0;
      let mixed = Math.imul(state ^ (state >>> 15), state | 1);
      mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
      bytes[i] = mixed ^ (mixed >>> 14);
    }
    return bytes;
  };
}

/** One step of a node. Its clocks and its entropy follow from the node's messages. */
class Step {
  constructor(node, line, limitMs) {
    Object.assign(this, { node, line, deadline: realNow() + limitMs });
  }

  time(clock) {
    this.message ??= JSON.parse(this.line);
    return START_MS[clock] + this.message[clock] + (this.node.aheadMs += MS_PER_READING);
  }

  fill(bytes) {
    return (this.entropy ??= entropyFrom(this.node.firstLine + this.line))(bytes);
  }
}

export class PythonNodes {
  /** The texts of node.py and seedbed.py. */
  program = "";
  library = "";
  /** What the program does that a browser cannot; empty as a rule. */
  obstacle = "";
  #nodes = new Map();
  #started = 0;
  #step = null;

  /** `driver` is the text of incarnations.py. `onStep` is called before each step. */
  constructor(pyodide, driver, onStep) {
    this.files = pyodide.FS;
    this.onStep = onStep;
    const module = pyodide.toPy({ __name__: "incarnations" });
    pyodide.runPython(driver, { globals: module, filename: "incarnations.py" });
    this.incarnate = module.get("prepare")((seconds) => {
      this.#step.node.aheadMs += 1000 * seconds;
    });
    this.#prepareFiles();
    this.#replaceClocksAndEntropy();
    this.#interruptLateSteps(pyodide);
  }

  start(name) {
    const folder = `/nodes/${name}`;
    for (const own of PRIVATE_FOLDERS) this.files.mkdirTree(`${folder}/${own}`);
    const incarnation = this.incarnate(this.program, this.library);
    this.#nodes.set(++this.#started, { folder, incarnation, step: incarnation.step, aheadMs: 0 });
    return this.#started;
  }

  step(number, line, limitMs) {
    this.onStep();
    const node = this.#nodes.get(number);
    node.firstLine ??= line;
    node.lastLine = line;
    return this.#within(new Step(node, line, limitMs), () => node.step(line, limitMs));
  }

  end(number) {
    const node = this.#nodes.get(number);
    this.#nodes.delete(number);
    const last = new Step(node, node.lastLine, Infinity);
    const obstacle = this.#within(last, () => node.incarnation.end());
    this.obstacle ||= obstacle;
    node.incarnation.destroy();
    return PRIVATE_FOLDERS.flatMap((own) => this.#remove(`${node.folder}/${own}`))[0] ?? "";
  }

  #within(step, work) {
    this.#step = step;
    this.files.currentPath = `${step.node.folder}/work`;
    this.temporary.link = `${step.node.folder}/tmp`;
    try {
      return work();
    } finally {
      this.#step = null;
      this.files.currentPath = "/";
    }
  }

  /** A node can write only to its working directory and to /tmp, which is a link to its own. */
  #prepareFiles() {
    const { files } = this;
    files.mkdir("/nodes");
    files.rmdir("/tmp");
    files.symlink("/nodes", "/tmp");
    this.temporary = files.lookupPath("/tmp", { follow: false }).node;
    for (const folder of ["/", "/home", files.cwd(), "/dev/shm"]) files.chmod(folder, 0o555);
  }

  /** Returns the paths of the files that it has removed. */
  #remove(path) {
    const { files } = this;
    if (!files.isDir(files.lstat(path).mode)) {
      files.unlink(path);
      return [path];
    }
    files.chmod(path, 0o777);
    const names = files.readdir(path).filter((name) => name !== "." && name !== "..");
    const removed = names.flatMap((name) => this.#remove(`${path}/${name}`));
    files.rmdir(path);
    return removed;
  }

  /** All of Python's clocks and random bytes come from these three functions. */
  #replaceClocksAndEntropy() {
    const realDate = Date.now;
    const realEntropy = crypto.getRandomValues.bind(crypto);
    Date.now = () => this.#step?.time("wall_ms") ?? realDate();
    performance.now = () => this.#step?.time("now_ms") ?? realNow();
    crypto.getRandomValues = (bytes) => this.#step?.fill(bytes) ?? realEntropy(bytes);
  }

  /** A static site cannot share memory with its worker, so this buffer computes its value. */
  #interruptLateSteps(pyodide) {
    let questions = 0;
    const isLate = () => ++questions % QUESTIONS_PER_READING === 0 && realNow() > this.#step?.deadline;
    pyodide.setInterruptBuffer(
      Object.defineProperty({}, 0, { get: () => (isLate() ? SIGINT : 0), set() {} }),
    );
  }
}
