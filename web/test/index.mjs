// All tests in one process, so that they share one browser.
// tests/commands/page/with_packages runs this.
import "./run.mjs";
import "./history.mjs";
import "./programs.mjs";
import "./markup.mjs";
import "./campaign.mjs";
import "./pictures.mjs";
import "./play.mjs";
import "./scale.mjs";
