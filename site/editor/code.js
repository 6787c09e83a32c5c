// All that the page uses of CodeMirror. `crates/report/src/page/typed/types.d.ts` declares it there.

import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { javascriptLanguage } from "@codemirror/lang-javascript";
import { bracketMatching, indentOnInput, syntaxHighlighting } from "@codemirror/language";
import { lintGutter, setDiagnostics } from "@codemirror/lint";
import { EditorState } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";

export class Field {
  /**
   * @param {HTMLElement} parent
   * @param {{ onChange: () => void, onSubmit: () => void }} handlers
   */
  constructor(parent, { onChange, onSubmit }) {
    const submit = { key: "Mod-Enter", run: () => (onSubmit(), true) };
    this.extensions = [
      lintGutter(), lineNumbers(), history(), indentOnInput(), bracketMatching(),
      javascriptLanguage, syntaxHighlighting(classHighlighter),
      keymap.of([submit, ...defaultKeymap, ...historyKeymap, indentWithTab]),
      EditorView.contentAttributes.of({ "aria-label": "The code. To leave it, press Escape and then Tab." }),
      EditorView.updateListener.of(({ docChanged }) => docChanged && onChange()),
    ];
    this.view = new EditorView({ parent, extensions: this.extensions });
  }

  get text() {
    return this.view.state.doc.toString();
  }

  /**
   * Shows another document. That is no change, and Undo cannot reach the former document.
   * @param {string} doc
   */
  open(doc) {
    this.view.setState(EditorState.create({ doc, extensions: this.extensions }));
    this.view.dispatch({ effects: EditorView.scrollIntoView(0) });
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
