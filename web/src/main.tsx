// The page about a finished run, a history or a campaign.
import { render } from "preact";
import { App } from "./app";
import type { PageData } from "./data";
import { buildModel } from "./model/model";
import { showData } from "./unpack";
import { CampaignView } from "./views/campaign";

void showData<PageData>((root, data) =>
  render(
    data.kind === "campaign" ? <CampaignView data={data} /> : <App model={buildModel(data)} />,
    root,
  ),
);
