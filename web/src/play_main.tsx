// The page that plays a run, with the server of `seedbed play` or on the static site.
import { startPlay } from "./play/app";
import type { PlayData } from "./play/requests";
import type { SiteData } from "./site/data";
import { startSite } from "./site/site";
import { showData } from "./unpack";

void showData<PlayData | SiteData>((root, data) =>
  data.kind === "site" ? startSite(root, data) : startPlay(root),
);
