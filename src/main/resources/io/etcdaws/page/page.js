// Draws view.json again and again. It changes only what differs, so that nothing flickers and the focus stays where it is.

const EVERY = 1000;
const EVENTS_PER_LIST = 50;
const MOST_LISTS = 20;

const $ = (id) => document.getElementById(id);
const zones = new Set();
let run = 0;
let lastEvent = 0;
let lastChange;
let lastAnswer;
let sandbox;

const make = (template) => $(template).content.firstElementChild.cloneNode(true);

/** Sets what differs. */
export function set(target, values) {
  for (const [name, value] of Object.entries(values)) if (target[name] !== value) target[name] = value;
}

export const setText = (element, text) => set(element, { textContent: text });

/** Shows the steps of a fix. A command is code: its lines break only between words, and one click selects it. */
export function setAdvice(element, steps) {
  const shown = JSON.stringify(steps);
  if (element.dataset.steps === shown) return;
  element.dataset.steps = shown;
  const word = (textContent) => Object.assign(document.createElement("span"), { textContent });
  element.replaceChildren(...steps.flatMap((step) => {
    if (!step.command) return [`${step.text}. `];
    const code = document.createElement("code");
    code.className = "command";
    code.append(...step.command.split(/( )/).map((each) => (each === " " ? each : word(each))));
    return [`${step.text}${step.on ? `. Run on ${step.on}` : ""}: `, code, document.createElement("br")];
  }));
}

/** Puts the item's values into its elements that name them in data-text. */
function fill(element, item) {
  for (const part of element.querySelectorAll("[data-text]")) {
    const itsOwn = (part.closest("[data-key]") ?? element) === element;
    if (itsOwn && part.dataset.text in item) setText(part, item[part.dataset.text]);
  }
}

/** Gives the parent one child for each item, in their order. The template is an id, or a function that makes a child. */
export function list(parent, template, items, key, draw = fill) {
  const wanted = new Set(items.map((item) => String(key(item))));
  for (const child of [...parent.children]) if (!wanted.has(child.dataset.key)) child.remove();
  items.forEach((item, index) => {
    let child = [...parent.children].find((each) => each.dataset.key === String(key(item)));
    if (!child) {
      child = typeof template === "string" ? make(template) : template();
      child.dataset.key = key(item);
    }
    if (parent.children[index] !== child) parent.insertBefore(child, parent.children[index] ?? null);
    draw(child, item);
  });
}

function duration(milliseconds) {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  if (seconds < 90) return `${seconds} s`;
  if (seconds < 90 * 60) return `${Math.round(seconds / 60)} min`;
  return seconds < 48 * 3600 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} days`;
}

/** With the date, if it is not today's. */
function moment(at, now) {
  const time = at.toLocaleTimeString("en-GB");
  return at.toDateString() === now.toDateString() ? time : `${at.toLocaleDateString("en-GB", { day: "numeric", month: "short" })}, ${time}`;
}

function backupState({ snapshotAt, recording }, now) {
  const until = Math.max(snapshotAt ?? 0, ...(recording?.spans ?? []).map((span) => Date.parse(span.to)));
  if (until > 0) return `restorable up to ${moment(new Date(until), new Date(now))}, ${duration(now - until)} ago`;
  return snapshotAt === 0 || recording?.spans ? "none" : "not known yet";
}

function drawHead(view, now) {
  set($("head").dataset, { mood: view.answer.mood });
  setText($("title"), view.title);
  setText($("answer"), view.answer.text);
  const leader = view.cards.find((card) => card.role === "leader");
  setText($("times"), view.checkedAt
    ? `For ${duration(now - view.since)}. ${leader ? `Leader: ${leader.name}` : "No leader"}. Last checked ${duration(now - view.checkedAt)} ago.`
    : "");
  setText($("saved"), `Backup: ${backupState(view, now)}.`);
  setText($("detail"), view.detail);
  list($("problems"), "problem", view.problems, (problem) => problem.text, (element, problem) => {
    fill(element, problem);
    setAdvice(element.querySelector(".advice"), problem.advice);
  });
  set(document, { title: `${view.answer.text} – ${view.title}` });
}

function drawCard(element, card) {
  fill(element, card);
  set(element.dataset, { mood: card.mood, role: card.role, move: card.move });
  const facts = Object.entries(card.facts).map(([name, value]) => ({ name, value }));
  list(element.querySelector("dl"), "fact", facts, (fact) => fact.name);
}

/** A zone without instances stays, because people look for it. */
function drawZones(cards) {
  for (const card of cards) if (card.zone) zones.add(card.zone);
  const names = [...zones].sort().concat(cards.some((card) => !card.zone) ? "Members without an instance" : []);
  list($("zones"), "zone", names, (name) => name, (element, name) => {
    fill(element, { name });
    const here = cards.filter((card) => card.zone === name || (!card.zone && !zones.has(name)));
    list(element.querySelector("ul"), "card", here, (card) => card.id, drawCard);
    set(element.querySelector(".empty"), { hidden: here.length > 0 });
  });
}

/** To the second, as the commands do, so that --at accepts the begin of a span. */
const roundUp = (time) => 1000 * Math.ceil(Date.parse(time) / 1000);

/** The spans that can be restored, and the gaps between and after them. */
function stretches(recording, now) {
  const all = [];
  const add = (name, mood, from, to, more = "") => {
    const times = `from ${moment(new Date(from), new Date(now))} to ${to === now ? "now" : moment(new Date(to), new Date(now))}`;
    all.push({ id: all.length, name, mood, to, length: Math.max(1, to - from), text: times + more });
  };
  for (const span of recording.spans ?? []) {
    if (all.length > 0) add("Gap", "BAD", all.at(-1).to, roundUp(span.from));
    add("Any moment", "GOOD", roundUp(span.from), roundUp(span.to), `, revisions ${span.firstRevision} to ${span.lastRevision}`);
  }
  if (all.length > 0 && (recording.endsInGap || recording.late)) add(recording.endsInGap ? "Gap" : "Not saved", "BAD", all.at(-1).to, now);
  return all;
}

function drawBackup({ snapshotAt, recording }, now) {
  set($("backup"), { hidden: !recording });
  if (!recording) return;
  const all = stretches(recording, now);
  const known = recording.behindSeconds > 0 ? `The backup is ${duration(1000 * recording.behindSeconds)} behind.` : "No change is waiting to be saved.";
  const behind = recording.stale ? "It is unknown whether later changes exist, because the cluster has not reported its revision lately." : known;
  const nothing = recording.spans ? "Nothing yet: there is no snapshot." : "The store has not been read yet.";
  setText($("behind"), all.length > 0 ? behind : snapshotAt ? `The snapshot from ${moment(new Date(snapshotAt), new Date(now))}.` : nothing);
  set($("bar"), { hidden: all.length === 0 });
  list($("bar"), () => document.createElement("div"), all, (stretch) => stretch.id, (element, stretch) => {
    set(element.dataset, { mood: stretch.mood });
    set(element, { title: `${stretch.name} ${stretch.text}` });
    set(element.style, { flexGrow: String(stretch.length) });
  });
  list($("stretches"), "stretch", all, (stretch) => stretch.id, (element, stretch) => {
    fill(element, stretch);
    set(element.dataset, { mood: stretch.mood });
  });
}

function drawEvent(event) {
  const element = make("event");
  fill(element, event);
  element.dataset.topic = event.topic;
  const at = new Date(event.at);
  const time = element.querySelector("time");
  time.dateTime = at.toISOString();
  time.title = at.toLocaleString();
  setText(time, moment(at, new Date()));
  for (const fact of event.evidence) {
    setText(element.querySelector("ul").appendChild(document.createElement("li")), fact);
  }
  element.querySelector(".rule").hidden = !event.rule;
  if (!event.rule && event.evidence.length === 0) {
    element.classList.add("plain");
    element.querySelector("summary").tabIndex = -1;
  }
  return element;
}

/** Browsers skip a whole list that is out of sight, so a thousand events cost little. */
function drawEvents(view) {
  const timeline = $("timeline");
  for (const event of view.events) {
    if (!(timeline.firstElementChild?.children.length < EVENTS_PER_LIST)) timeline.prepend(document.createElement("ol"));
    timeline.firstElementChild.prepend(drawEvent(event));
    // The decisions and the verdict are in the lines above, and a command's output has its own place.
    if (!["DECISION", "ANSWER"].includes(event.topic) && event.text !== view.answer.text) lastChange = event;
    lastEvent = event.id;
  }
  while (timeline.children.length > MOST_LISTS) timeline.lastElementChild.remove();
}

function draw(view, now) {
  if (view.run !== run) {
    run = view.run;
    if (lastEvent > 0) return void restart();
  }
  drawHead(view, now);
  drawZones(view.cards);
  drawBackup(view, now);
  drawEvents(view);
  setText($("last"), lastChange ? `Last, ${duration(now - lastChange.at)} ago: ${lastChange.text}` : "");
  sandbox?.draw(view);
}

/** Keeps the focused element on the screen while the page changes. If that element disappears, its section gets the focus. */
function keepingFocus(change) {
  const focused = document.activeElement;
  const section = focused.closest("header, section, aside");
  if (!section) return change();
  const { top, bottom } = focused.getBoundingClientRect();
  change();
  if (!focused.checkVisibility()) {
    section.tabIndex = -1;
    return section.focus({ preventScroll: true });
  }
  if (document.activeElement !== focused) focused.focus({ preventScroll: true });
  if (top >= 0 && Math.floor(bottom) <= innerHeight) focused.scrollIntoView({ block: "nearest" });
}

/** Events are counted anew when the program has restarted. */
function restart() {
  lastEvent = 0;
  $("timeline").replaceChildren();
}

async function refresh() {
  let pause = EVERY;
  try {
    const answer = await fetch(`view.json?after=${lastEvent}`, { signal: AbortSignal.timeout(5 * EVERY) });
    if (!answer.ok) throw new Error(answer.statusText);
    const view = await answer.json();
    if (view.sandbox) {
      sandbox ??= await import("./sandbox.js");
      pause = EVERY / 3;
    }
    keepingFocus(() => draw(view, Date.parse(answer.headers.get("date"))));
    lastAnswer = new Date();
    document.body.className = "";
  } catch (problem) {
    console.warn(problem);
    // No network is between the browser and the sandbox, so a sandbox that is not just slow has ended.
    const ended = sandbox && problem.name !== "TimeoutError";
    document.body.className = ended ? "stale ended" : "stale";
    $("head").dataset.mood = ended ? "plain" : "BAD";
    setText($("answer"), ended ? "The sandbox has ended" : "No connection: the page shows the last known state");
    set(document, { title: ended ? "The sandbox has ended" : "No connection" });
    if (lastAnswer) setText($("times"), `Last answer: ${moment(lastAnswer, new Date())}`);
  }
  setTimeout(refresh, pause);
}

refresh();
