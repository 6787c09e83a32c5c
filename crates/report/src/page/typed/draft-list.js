
// Lists the drafts, in a dialog and in the menu of scenarios, and warns of those that are not saved.

/** @satisfies {Record<string, Translated>} */
const DRAFT_WORDS = {
  drafts: { en: "Drafts", zh: "草稿" },
  yours: { en: "Your drafts", zh: "你的草稿" },
  where: {
    en: "Only this browser has them. Download a draft to keep it elsewhere.",
    zh: "它们只保存在这个浏览器里。要保存到别处，请下载草稿。",
  },
  none: {
    en: "You have no drafts yet. Each text that you change in Edit becomes one.",
    zh: "还没有草稿。在 Edit 中修改过的文本都会成为草稿。",
  },
  name: { en: "The name of the draft", zh: "草稿的名称" },
  new: { en: "New", zh: "新建" },
  close: { en: "Close", zh: "关闭" },
  open: { en: "Open", zh: "打开" },
  download: { en: "Download", zh: "下载" },
  delete: { en: "Delete", zh: "删除" },
  undo: { en: "Undo", zh: "撤销" },
  original: { en: "Show the original", zh: "查看原文" },
  follow: { en: "Show its text", zh: "查看它的文本" },
  unchanged: { en: "A change makes this a draft.", zh: "修改后会成为草稿。" },
  saved: { en: "Saved in this browser.", zh: "已保存在这个浏览器里。" },
  unsaved: { en: "Not saved.", zh: "未保存。" },
  deleted: { en: "Deleted.", zh: "已删除。" },
  outdated: { en: "Another tab has changed this draft. A change here makes a copy.", zh: "另一个标签页修改了这份草稿。在这里修改会生成副本。" },
  copied: {
    en: "Another tab has changed “{former}”, so the text of this tab is now the draft “{name}”.",
    zh: "另一个标签页修改了“{former}”，所以本标签页的文本现在是草稿“{name}”。",
  },
  refused: {
    en: "Not saved: {names}. The storage of this browser is full or forbidden. Before you leave this page, " +
      "open Drafts, and download your text or delete other drafts.",
    zh: "未保存：{names}。浏览器的存储已满或被禁用。离开本页之前，请打开“草稿”，下载你的文本或删除其他草稿。",
  },
};

/** What New begins with. */
const NEW_TEXT = { name: "untitled", origin: "scenario", text: "protocol: raft\nnodes: 3\n" };

class DraftList {
  /** @type {Draft[]} Until the page is left, Undo brings each of them back. */
  deleted = [];

  /** @param {Site} site */
  constructor(site) {
    this.site = site;
    this.dialog = control("drafts", HTMLDialogElement);
    byId("to-drafts").addEventListener("click", () => {
      this.drawRows();
      this.dialog.showModal();
    });
    byId("drafts-close").addEventListener("click", () => this.dialog.close());
    byId("drafts-new").addEventListener("click", () => this.open(() => unchanged(NEW_TEXT)));
    window.addEventListener("beforeunload", (event) => {
      if (site.drafts.unsaved.size > 0) event.preventDefault();
    });
  }

  /** @param {keyof DRAFT_WORDS} words */
  say(words) {
    return DRAFT_WORDS[words][this.site.language];
  }

  /** @param {() => Draft} chosen */
  open(chosen) {
    this.site.address.goTo(() => this.site.places.openDraft(chosen()));
  }

  /** Draws what is in sight while the dialog is closed. */
  drawSummary() {
    const all = this.site.drafts.all();
    byId("to-drafts").textContent = all.length > 0 ? `${this.say("drafts")} (${all.length})` : this.say("drafts");

    const group = Object.assign(element("optgroup"), { id: "examples-drafts", label: this.say("yours") });
    group.append(...all.map(({ id, name }) => new Option(name, `draft=${id}`)));
    const former = document.getElementById(group.id);
    // An open menu would lose its place at each key press in another tab.
    if (group.isEqualNode(former)) return;
    former?.remove();
    if (all.length > 0) byId("examples").firstElementChild?.after(group);
  }

  drawWarning() {
    const names = [...this.site.drafts.unsaved].map(({ name }) => name).join(", ");
    setText("unsaved", names && this.say("refused").replace("{names}", () => names));
  }

  /** Follows a change in another tab, unless the user is typing a name. */
  refresh() {
    if (this.dialog.open && !document.activeElement?.matches("#drafts input")) this.drawRows();
  }

  drawRows() {
    const all = [...this.site.drafts.all(), ...this.deleted].sort((one, other) => other.changed - one.changed);
    this.dialog.lang = this.site.language === "zh" ? "zh-CN" : "en";
    setText("drafts-title", this.say("yours"));
    setText("drafts-new", this.say("new"));
    setText("drafts-close", this.say("close"));
    setText("drafts-note", this.say(all.length > 0 ? "where" : "none"));

    const rows = all.map((draft) => (this.deleted.includes(draft) ? this.deletedRow(draft) : this.row(draft)));
    byId("drafts-list").replaceChildren(...rows);
  }

  /** @param {Draft} draft */
  row(draft) {
    const { drafts, editor, language } = this.site;
    const present = () => drafts.present(draft) ?? draft;
    const row = element("li", "", draft.id === editor.draft.id ? "here" : "");

    const name = Object.assign(element("input"), { type: "text", value: draft.name, maxLength: 80 });
    name.ariaLabel = this.say("name");
    name.addEventListener("change", () => {
      draft = present();
      if (name.value.trim() !== "") drafts.rename(draft, name.value.trim());
      name.value = draft.name;
    });

    const time = new Date(draft.changed).toLocaleString(language, { dateStyle: "medium", timeStyle: "short" });
    const facts = [drafts.unsaved.has(draft) ? this.say("unsaved") : time, aboutOf(draft.text)];
    row.append(
      name,
      button(this.say("open"), () => this.open(present), "open"),
      button(this.say("download"), () => download(present()), "download"),
      button(this.say("delete"), () => this.change(row, () => this.delete(present())), "delete"),
      element("small", facts.filter(Boolean).join(" · ")),
    );
    return row;
  }

  /** @param {Draft} draft */
  deletedRow(draft) {
    const row = element("li", "", "deleted");
    const undo = button(this.say("undo"), () => this.change(row, () => this.restore(draft)), "undo");
    row.append(element("s", draft.name), element("span", this.say("deleted")), undo);
    return row;
  }

  /**
   * Changes the draft of a row, and keeps the keyboard there.
   * @param {HTMLElement} row
   * @param {() => void} act
   */
  change(row, act) {
    const rows = byId("drafts-list").children;
    const place = [...rows].indexOf(row);
    act();
    this.drawRows();
    rows[place]?.querySelector("button")?.focus();
  }

  /** @param {Draft} draft */
  delete(draft) {
    // The editor may go on with the draft itself.
    this.deleted.push({ ...draft });
    this.site.drafts.remove(draft);
  }

  /** @param {Draft} draft */
  restore(draft) {
    this.deleted = this.deleted.filter((other) => other !== draft);
    // The user may have typed on in the deleted text, which has made it a draft again.
    if (this.site.drafts.withId(draft.id)) draft.id = "";
    this.site.drafts.rename(draft, draft.name);
  }
}

/** @param {Draft} draft */
function download({ name, text }) {
  const extension = isJavaScript(text) ? "js" : text.trimStart().startsWith("{") ? "json" : "yaml";
  saveAs(`${name.replace(/\.(js|json|yaml)\b/, "")}.${extension}`, new Blob([text]));
}

/**
 * A screen reader would repeat a text that is set again.
 * @param {string} id
 * @param {string} text
 */
function setText(id, text) {
  if (byId(id).textContent !== text) byId(id).textContent = text;
}
