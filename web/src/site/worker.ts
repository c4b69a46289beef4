// The connection to the simulator, which runs in a Web Worker: tools/wasm/worker.js.
import type { Answer, Connection } from "../play/server";

/** A sentence that says what this browser lacks; empty if it can run the simulator. */
export function missingFeature(): string {
  if (location.protocol === "file:") {
    return (
      "A browser cannot start the simulator from a file. Serve this folder, for example with " +
      '"python3 -m http.server --bind 127.0.0.1", and open the address that it prints.'
    );
  }
  const canSuspend = typeof WebAssembly === "object" && "Suspending" in WebAssembly;
  if (canSuspend && typeof Worker === "function") return "";
  return (
    "This browser cannot run the simulator, which needs WebAssembly with JavaScript Promise " +
    "Integration (JSPI). Use Chrome or Edge 137, Firefox 153, Safari 27, or a later version."
  );
}

/** `onProgress` gets the share of the simulator that has been downloaded. */
export function toWorker(revision: string, onProgress: (share: number) => void): Connection {
  // The query keeps a cache from mixing the files of two versions.
  const worker = new Worker(`worker.js?${encodeURIComponent(revision)}`);
  worker.onmessage = ({ data }: MessageEvent<number>) => onProgress(data);
  const failure = new Promise<never>((_, reject) => {
    worker.onerror = () => reject(new Error("The simulator could not be loaded. Try to reload."));
  });
  return (name, body) => {
    const { port1, port2 } = new MessageChannel();
    worker.postMessage({ name, body }, [port2]);
    const answer = new Promise<Answer>(
      (resolve) => (port1.onmessage = ({ data }) => resolve(data)),
    );
    return Promise.race([answer.finally(() => port1.close()), failure]);
  };
}
