
// The dialog that draws a chart of the text in the editor.

/** The charts that the site offers: the path that varies, its values, and the other keys of the experiment. */
const AXES = {
  loss: { values: "0:0.5:0.1" },
  crashed: { values: "0,1,2", from: "1s" },
  nodes: { values: "3,5,7" },
  "network.latency": { values: "1ms,10ms,30ms" },
};

class Charts {
  /** The text of the chart in the dialog. */
  drawn = "";

  /** @param {Site} site */
  constructor(site) {
    this.site = site;
    this.dialog = control("charts", HTMLDialogElement);
    this.path = control("chart-path", HTMLSelectElement);
    this.values = control("chart-values", HTMLInputElement);
    this.path.replaceChildren(...Object.keys(AXES).map((path) => new Option(path)));
    this.values.value = this.axis.values;

    this.path.addEventListener("change", () => (this.values.value = this.axis.values));
    byId("to-chart").addEventListener("click", () => site.work(() => this.open()));
    byId("chart-close").addEventListener("click", () => this.dialog.close());
    this.dialog.addEventListener("close", () => site.helper.stop("the chart was stopped"));
    this.dialog.addEventListener("submit", (event) => {
      event.preventDefault();
      site.work(() => this.draw());
    });
  }

  get axis() {
    return AXES[/** @type {keyof AXES} */ (this.path.value)];
  }

  open() {
    if (this.site.editor.written.text !== this.drawn) byId("chart-result").replaceChildren();
    this.dialog.showModal();
  }

  async draw() {
    const { helper, editor } = this.site;
    const [path, metric] = [this.path.value, control("chart-metric", HTMLSelectElement).value];
    const keys = { ...this.axis, values: undefined, x: { path, values: this.values.value }, metric };
    helper.onProgress = (done, all) => setAll(byId("chart-progress"), { value: done, max: all });
    byId("chart-result").replaceChildren();

    const { text, origin } = editor.written;
    const answer = await helper.call("chart", this.withClients(text), origin, JSON.stringify(keys));
    const { svg, csv, experiment } = JSON.parse(answer);
    this.drawn = text;

    // As an image, the picture can run no script.
    const url = (/** @type {string} */ body, type = "text/plain") => URL.createObjectURL(new Blob([body], { type }));
    const picture = Object.assign(element("img"), { src: url(svg, "image/svg+xml"), alt: `${metric} by ${path}` });
    const files = [["chart.svg", picture.src], ["chart.csv", url(csv)], ["experiment.json", url(experiment)]];
    const links = files.map(([download, href]) => Object.assign(element("a", download), { href, download }));
    byId("chart-result").append(picture, ...links);
  }

  /**
   * The workload of a lesson has no clients, and a chart needs them.
   * @param {string} text
   */
  withClients(text) {
    const ofLesson = this.site.course?.lesson.scenario?.workload;
    if (!ofLesson) return text;
    try {
      const { workload, ...rest } = JSON.parse(text);
      return JSON.stringify(workload) === JSON.stringify(ofLesson) ? JSON.stringify(rest, null, 2) : text;
    } catch {
      // The reader has replaced the scenario of the lesson.
      return text;
    }
  }
}
