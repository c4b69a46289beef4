// What write_exercises.mjs and write_course.mjs share: bundles, pages, and the manual's Markdown.
// Their packages are those of web/package.json.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, posix } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

export const root = fileURLToPath(new URL("../../..", import.meta.url));
export const read = (...path) => readFileSync(join(...path), "utf8");

const require = createRequire(join(root, "web/package.json"));
const importOfWeb = (name) => import(pathToFileURL(require.resolve(name)));
const { buildSync } = require("esbuild");
const { Marked } = await importOfWeb("marked");
const { gfmHeadingId } = await importOfWeb("marked-gfm-heading-id");

export function write(path, content) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
}

export const escaped = (text) => text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/** Returns the names of the packages that the bundle contains. */
export function bundle(entry, outfile, options = {}) {
  const { metafile } = buildSync({
    absWorkingDir: root,
    entryPoints: [entry],
    outfile,
    bundle: true,
    minify: true,
    target: "es2022",
    legalComments: "none",
    metafile: true,
    ...options,
  });
  const packageOf = (file) => /node_modules[/]((@[^/]+[/])?[^/]+)/.exec(file)?.[1] ?? [];
  return Object.keys(metafile.inputs).flatMap(packageOf);
}

// CodeMirror adds its styles at run time.
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self'; " +
  "worker-src 'self'; frame-src 'self'; img-src data:; base-uri 'none'; form-action 'none'";

/** A page with the bundles NAME.css and NAME.js. */
export function page({ title, name, revision, body }) {
  const version = `?${encodeURIComponent(revision)}`;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<link rel="icon" href="data:,">
<link rel="stylesheet" href="${name}.css${version}">
<title>${escaped(title)} · Seedbed</title>
</head>
<body>
${body}
<script src="${name}.js${version}"></script>
</body>
</html>
`;
}

/**
 * The address within the site of what a link of the manual leads to; null if the site lacks that.
 * tools/dev/manual/experiments.py explains the `title` of an experiment's link.
 */
function addressOf(target, title, manual) {
  if (target.endsWith("play.md#in-a-browser") && title)
    return title.startsWith("?") ? `index.html${title}` : title;
  const chapter = /^docs[/]course[/](\w+)[.]md(#.*)?$/.exec(target);
  if (chapter) return `course/${chapter[1].replace("README", "index")}.html${chapter[2] ?? ""}`;
  const exercise = /^exercises[/]([\w-]+)[/]README[.]md$/.exec(target);
  if (exercise) return `exercise.html?exercise=${exercise[1]}`;
  const isPage = /[.]md(#|$)/.test(target);
  return manual && isPage ? manual.replace(/[^/]*$/, target.replace(".md", ".html")) : null;
}

/**
 * The HTML of the Markdown file at `path`. `up` leads from its page to the top of the site, and
 * `manual` from there to the manual's start page, if there is one.
 */
export function htmlOf(path, { up, manual }) {
  const renderer = {
    html: ({ text }) => (text.startsWith("<!--") ? "" : escaped(text)),
    link({ href, title, tokens }) {
      const text = this.parser.parseInline(tokens);
      const target = href.startsWith("#") ? path + href : posix.join(posix.dirname(path), href);
      const address = addressOf(target, title, manual);
      if (address === null) return text;
      // A reader keeps the place in a chapter, and the results in the editor.
      const staysInCourse = address.startsWith("course/") && path.startsWith("docs/course/");
      const isAbsolute = URL.canParse(address) || address.startsWith("/");
      const whole = escaped(isAbsolute ? address : up + address);
      return `<a href="${whole}"${staysInCourse ? "" : ' target="_blank"'}>${text}</a>`;
    },
  };
  const text = read(root, path).replace(/<!-- with play:(.*?)\s-->/gs, "$1");
  return new Marked(gfmHeadingId(), { renderer }).parse(text);
}
