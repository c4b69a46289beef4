// The Play view: the stage and its actions, beside the system's picture, messages and faults.
import { useMemo, useState } from "preact/hooks";
import { Actions } from "./actions";
import { FaultList } from "./fault_list";
import { FittedPicture } from "./fitted_picture";
import { MessageList } from "./message_list";
import { Notes } from "./notices";
import type { Player } from "./player";
import type { Selection } from "./selection";
import { Caption } from "./stage/caption";
import { Stage } from "./stage/stage";
import { Timeline } from "./timeline";
import { Transport } from "./transport";

export function PlayView({ player }: { player: Player }) {
  const { model, cursor, play } = player;
  const [chosen, select] = useState<Selection>(null);
  const selection = chosen?.kind === "message" && chosen.version !== play.version ? null : chosen;
  const props = { player, selection, select };
  // Most frames only move messages, and leave their list unchanged.
  const messages = useMemo(() => <MessageList {...props} />, [model, cursor.event, selection]);
  return (
    <main class="workspace play" data-event={cursor.event} data-version={play.version}>
      <Transport player={player} />
      <Timeline player={player} />
      <div class="play-columns">
        <div>
          <Stage {...props} />
          <Notes player={player} />
          <Caption player={player} />
          <Actions {...props} />
        </div>
        <div>
          <FittedPicture player={player} />
          <div class="play-lists">
            {messages}
            <FaultList player={player} />
          </div>
        </div>
      </div>
    </main>
  );
}
