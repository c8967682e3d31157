// What the page has only in the sandbox: stories, commands, and the plot of a client.

import { list, set, setText } from "./page.js";

const SECONDS = 180;
const GROUP = [["Add an instance", "add"], ["Remove an instance", "shrink"], ["Replace all instances", "refresh"]];
const FIRST = [["Terminate", "terminate"], ["Lose", "lose"], ["Isolate", "cut"]];
const BREAK = [["Kill etcd", "kill"], ["Freeze etcd", "hang"], ["Wipe the disk", "wipe"], ["Damage the data", "damage"], ["Fill the disk", "fill"]];
const REPAIR = [["Make space", "compact"], ["Back up", "backup"], ["Restore here", "restore"], ["Show the log", "log"]];

const $ = (id) => document.getElementById(id);
const marks = [];
let asking;

/** The next refresh says so if the sandbox has ended. */
const send = (command) => fetch("command", { method: "POST", body: command }).catch(console.warn);

function button(label, command, name = label) {
  const element = Object.assign(document.createElement("button"), { type: "button", textContent: label });
  element.dataset.command = command;
  element.ariaLabel = name;
  return element;
}

function build(stories) {
  document.head.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href: "sandbox.css" }));
  $("instances").insertAdjacentHTML("beforebegin", `
    <section aria-labelledby="stories-title">
      <h2 id="stories-title">Stories: watch what happens</h2>
      <p id="stories"></p>
    </section>`);
  $("zones").insertAdjacentHTML("afterend", `<p id="group"></p>`);
  $("instances").insertAdjacentHTML("afterend", `
    <section aria-labelledby="client-title">
      <h2 id="client-title">What a client notices</h2>
      <p id="numbers"></p>
      <div id="plot" role="img" aria-labelledby="numbers">
        <svg preserveAspectRatio="none" viewBox="0 0 ${SECONDS} 100"><path id="writes"/><path id="failed"/></svg>
        <ol id="marks"></ol>
      </div>
    </section>`);
  $("problems").after(Object.assign(button("", ""), { id: "restore", hidden: true }));
  document.body.insertAdjacentHTML("beforeend", `
    <aside id="reply" aria-labelledby="reply-title" hidden>
      <p><b id="reply-title"></b> <button id="close" type="button">Close</button></p>
      <pre id="output" role="log" tabindex="0"></pre>
    </aside>`);
  $("close").addEventListener("click", () => {
    asking?.focus();
    listenFor(null);
  });
  for (const [name, title] of Object.entries(stories)) $("stories").append(button(title, `story ${name}`));
  for (const [label, command] of GROUP) $("group").append(button(label, command));
  document.addEventListener("click", ({ target }) => {
    if (!target.dataset.command || target.ariaDisabled === "true") return;
    listenFor(target.closest("#stories") ? null : target);
    send(target.dataset.command);
  });
}

/** From now on, the output of commands belongs to this button, if there is one. */
function listenFor(pressed, title = pressed?.ariaLabel ?? "") {
  asking = pressed;
  $("reply").hidden = true;
  setText($("reply-title"), title);
  setText($("output"), "");
}

/** Shows the output at the bottom of the screen, because the timeline may be far away. */
function drawReply(events) {
  for (const event of asking ? events : []) {
    if (event.topic === "COMMAND") listenFor(asking, event.text);
    if (event.topic !== "ANSWER") continue;
    $("reply").hidden = false;
    $("output").append([event.text, ...event.evidence, ""].join("\n"));
    if (event.evidence.length === 0) $("output").scrollTop = $("output").scrollHeight;
  }
}

/** The advised restore has a button in the header. No button begins a restore while another one runs. */
function drawRestore({ problems, sandbox }) {
  const command = problems.flatMap((problem) => problem.advice).find((step) => step.command?.startsWith("restore "))?.command;
  if (command) {
    const label = command.replace("restore", "Restore on node");
    set($("restore"), { textContent: label, ariaLabel: label });
    set($("restore").dataset, { command });
  }
  set($("restore"), { hidden: !command && (!sandbox.restoring || $("restore").hidden) });
  for (const each of document.querySelectorAll("[data-command*=restore]")) set(each, { ariaDisabled: String(sandbox.restoring) });
}

/** Each card gets its buttons once. */
function drawButtons(card, { isolated, frozen }) {
  const element = document.querySelector(`.card[data-key="${card.id}"]`);
  if (!card.zone) return;
  if (!element.querySelector(".commands")) {
    const row = (title, commands) => {
      const paragraph = Object.assign(document.createElement("p"), { textContent: title });
      paragraph.append(...commands.map(([label, command]) =>
        button(label, `${command} ${card.id}`, `${label}: ${card.name}`)));
      return paragraph;
    };
    const more = document.createElement("details");
    more.append(Object.assign(document.createElement("summary"), { textContent: "More" }),
      row("Break: ", BREAK), row("Repair: ", REPAIR));
    const commands = Object.assign(document.createElement("div"), { className: "commands" });
    commands.append(row("", FIRST), more);
    element.append(commands);
  }
  toggle(element, card, "cut", "Isolate", "heal", "Reconnect", isolated.includes(card.id));
  toggle(element, card, "hang", "Freeze etcd", "resume", "Resume etcd", frozen.includes(card.id));
}

function toggle(element, card, command, label, opposite, oppositeLabel, done) {
  const one = element.querySelector(`[data-command^="${command} "], [data-command^="${opposite} "]`);
  const shown = done ? oppositeLabel : label;
  set(one, { textContent: shown, ariaLabel: `${shown}: ${card.name}` });
  set(one.dataset, { command: `${done ? opposite : command} ${card.id}` });
}

/** One bar for each second. */
const bars = (values, most) => values.map((value, index) => {
  const left = SECONDS - values.length + index;
  return value ? `M${left} 100V${100 - (90 * value) / most}h.9V100z` : "";
}).join("");

function drawPlot(client, events) {
  const most = Math.max(10, ...client.writes, ...client.failed);
  $("writes").setAttribute("d", bars(client.writes, most));
  $("failed").setAttribute("d", bars(client.failed, most));
  const failed = client.failed.reduce((sum, one) => sum + one, 0);
  const recent = client.writes.slice(-11, -1);  // the present second is not complete
  const rate = recent.reduce((sum, one) => sum + one, 0) / Math.max(1, recent.length);
  setText($("numbers"), `${rate.toFixed(1)} writes per second. In the last 3 minutes: ${failed} failed, `
    + `longest pause ${(client.pause / 1000).toFixed(1)} s.`);
  marks.push(...events.filter((event) => event.topic === "COMMAND"));
  while (marks.length && marks[0].at / 1000 < client.until - SECONDS) marks.shift();
  const item = () => document.createElement("li");
  list($("marks"), item, marks, (mark) => mark.id, (element, mark) => {
    set(element, { textContent: mark.text, title: mark.text });
    const share = (SECONDS - 1 - (client.until - mark.at / 1000)) / SECONDS;
    element.style.left = `${100 * share}%`;
    element.classList.toggle("late", share > 0.5);
  });
}

export function draw(view) {
  if (!$("stories")) build(view.sandbox.stories);
  $("group").children[1].dataset.command =
    `capacity ${Math.max(0, view.sandbox.desired - 1)}`;
  view.cards.forEach((card) => drawButtons(card, view.sandbox));
  drawRestore(view);
  drawReply(view.events);
  drawPlot(view.sandbox.client, view.events);
}
