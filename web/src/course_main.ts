// A chapter of the course on the static site. It follows the system's theme.
const isDark = matchMedia("(prefers-color-scheme: dark)").matches;
document.documentElement.dataset.theme = isDark ? "dark" : "light";
// Beside the editor, a chapter needs no links to the rest of the site.
document.documentElement.classList.toggle("framed", window.top !== window);
