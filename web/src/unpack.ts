// Unpacks the data of the page.

async function unpack(base64: string): Promise<unknown> {
  const binary = atob(base64);
  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < binary.length; i++) bytes[i] = binary.charCodeAt(i);
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return JSON.parse(await new Response(stream).text());
}

/** Gives the data to `show`, with the element that is to hold the page. */
export async function showData<Data extends { title: string }>(
  show: (root: HTMLElement, data: Data) => unknown,
) {
  const root = document.getElementById("app")!;
  let data: Data;
  try {
    data = (await unpack(document.getElementById("data")?.textContent ?? "")) as Data;
  } catch (error) {
    root.textContent = `The data of this page is damaged or incomplete: ${error}`;
    return;
  }
  document.title = `${data.title} · Seedbed`;
  show(root, data);
}
