// All that the page uses of CodeMirror. `crates/report/src/page/typed/types.d.ts` declares it there.

import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { javascriptLanguage } from "@codemirror/lang-javascript";
import { bracketMatching, indentOnInput, syntaxHighlighting } from "@codemirror/language";
import { lintGutter, setDiagnostics } from "@codemirror/lint";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";

export class Field {
  /**
   * @param {HTMLElement} parent
   * @param {{ onChange: () => void, onSubmit: () => void }} handlers
   */
  constructor(parent, { onChange, onSubmit }) {
    const submit = { key: "Mod-Enter", run: () => (onSubmit(), true) };
    const extensions = [
      lintGutter(), lineNumbers(), history(), indentOnInput(), bracketMatching(),
      javascriptLanguage, syntaxHighlighting(classHighlighter),
      keymap.of([submit, ...defaultKeymap, ...historyKeymap, indentWithTab]),
      EditorView.contentAttributes.of({ "aria-label": "The code. To leave it, press Escape and then Tab." }),
      EditorView.updateListener.of(({ docChanged }) => docChanged && onChange()),
    ];
    this.view = new EditorView({ parent, extensions });
  }

  get text() {
    return this.view.state.doc.toString();
  }

  /** The user can undo this. */
  set text(insert) {
    if (insert === this.text) return;
    this.view.dispatch({ changes: { from: 0, to: this.view.state.doc.length, insert }, scrollIntoView: true });
  }

  /**
   * Marks the lines with problems, and goes to the first.
   * @param {{ line: number, message: string }[]} problems
   */
  mark(problems) {
    const { state } = this.view;
    const marks = problems.map(({ line, message }) => {
      const { from, to, text } = state.doc.line(Math.max(1, Math.min(line, state.doc.lines)));
      const indent = text.length - text.trimStart().length;
      return { from: from + indent, to, message, severity: /** @type {const} */ ("error") };
    });
    const effects = marks.slice(0, 1).map(({ from }) => EditorView.scrollIntoView(from, { y: "center" }));
    this.view.dispatch(setDiagnostics(state, marks), { effects });
  }
}
