// The editor of the learner's program, which is CodeMirror.
import { indentWithTab } from "@codemirror/commands";
import { python } from "@codemirror/lang-python";
import { HighlightStyle, indentUnit, syntaxHighlighting } from "@codemirror/language";
import { keymap } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { EditorView, basicSetup } from "codemirror";
import { useLayoutEffect, useRef } from "preact/hooks";

// These are the page's own colours, so the editor follows its theme.
const HIGHLIGHTS = HighlightStyle.define([
  { tag: tags.keyword, color: "var(--violet)" },
  { tag: tags.string, color: "var(--good)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--doubt)" },
  { tag: tags.comment, color: "var(--muted)" },
  { tag: tags.function(tags.definition(tags.variableName)), color: "var(--accent)" },
]);

interface EditorProps {
  text: string;
  label: string;
  /** Without it, the text can only be read. */
  onChange?(text: string): void;
  onGrade?(): void;
}

export function Editor(props: EditorProps) {
  const place = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView | null>(null);
  const latest = useRef(props);
  latest.current = props;
  useLayoutEffect(() => {
    const grade = () => (latest.current.onGrade?.(), true);
    const editor = new EditorView({
      parent: place.current!,
      doc: props.text,
      extensions: [
        keymap.of([{ key: "Mod-Enter", run: grade }, indentWithTab]),
        basicSetup,
        python(),
        EditorView.lineWrapping,
        indentUnit.of("    "),
        syntaxHighlighting(HIGHLIGHTS),
        EditorView.editable.of(props.onChange !== undefined),
        EditorView.contentAttributes.of({ "aria-label": props.label }),
        EditorView.updateListener.of(({ docChanged, state }) => {
          const text = state.doc.toString();
          if (docChanged && text !== latest.current.text) latest.current.onChange?.(text);
        }),
      ],
    });
    view.current = editor;
    return () => editor.destroy();
  }, []);
  // A text from outside is an edit like any other, which the learner can undo.
  useLayoutEffect(() => {
    const { doc } = view.current!.state;
    if (doc.toString() !== props.text)
      view.current!.dispatch({ changes: { from: 0, to: doc.length, insert: props.text } });
  }, [props.text]);
  return <div class="editor" ref={place} />;
}
