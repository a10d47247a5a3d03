const [stage, lock, seconds, newest, news, stop] = [
  "stage",
  "lock",
  "seconds",
  "newest",
  "news",
  "stop",
].map((id) => document.getElementById(id));
const RULE = news.textContent;
const STOPPED = "Stopped: no request waits.";
const LABELS = {
  free: "free",
  holding: "holds the lock",
  taken: "another page holds it",
  dead: "killed, still locked",
  offline: "offline, still locked",
};
const settings = new URLSearchParams(location.search);
// Pages with the same name compete for one lock.
if (!settings.has("name"))
  settings.set("name", Math.random().toString(36).slice(2));

/** The number of concurrent requests. */
const REQUESTS = 5;
/**
 * How many requests start before the user has to press a button, so that a
 * forgotten page does not run forever.
 */
const BUDGET = 60;
let budget = BUDGET;
let requests = [];
const fences = [];
const buttons = ["dead", "offline"].map((id) => document.getElementById(id));
/**
 * The ID of the button that the user pressed, until a holder has been
 * disconnected.
 */
let fate;

const those = (...states) =>
  requests.filter(({ state }) => states.includes(state));

function join() {
  const request = {
    state: "waiting",
    shape: document.createElement("b"),
    socket: new WebSocket(`contend?${settings}`),
  };
  request.socket.addEventListener("message", ({ data }) => {
    const { type, ...more } = JSON.parse(data);
    on[type](request, more);
    draw();
  });
  request.socket.addEventListener("close", ({ reason }) => {
    if (!those("waiting", "holding").includes(request)) return;
    remove(request);
    end(reason || "The Worker cannot be reached.");
  });
  requests.push(request);
  stage.append(request.shape);
  draw();
}

const on = {
  granted(request, { fence }) {
    // A fencing token has 16 digits, so the page shows its rank instead.
    fences.push(fence);
    request.number = fences.sort((a, b) => a - b).indexOf(fence) + 1;
    request.shape.textContent = request.number;
    request.state = "holding";
    for (const earlier of those("dead", "offline")) {
      news.textContent = `The lock expired, and ${request.number} got it.`;
      if (earlier.state === "dead") remove(earlier);
      else
        Object.assign(earlier, { state: "late" }).shape.dataset.label =
          "offline";
    }
    if (fate) request.socket.send("offline");
  },
  offline(request, { at, until }) {
    const { number, socket, shape } = request;
    request.state = fate;
    if (fate === "dead") {
      socket.close();
      shape.textContent = "✕";
    }
    const effect = "The others wait until its lock expires.";
    news.textContent = `${number} is ${fate}. ${effect}`;
    fate = undefined;
    lock.style.setProperty("--left", `${until - at}ms`);
    countDown(performance.now() + until - at);
  },
  written(request) {
    request.state = "done";
    newest.textContent = request.number;
    setTimeout(remove, 1000, request);
    for (const { socket } of those("late"))
      setTimeout(() => socket.send("online"), 700);
  },
  refused(request) {
    request.state = "refused";
    request.shape.dataset.label = "refused";
    news.textContent =
      `${request.number} wrote too late: ` +
      `the database refused, as ${newest.textContent} had written.`;
    setTimeout(remove, 6000, request);
  },
};

function remove(request) {
  request.shape.remove();
  requests = requests.filter((other) => other !== request);
  draw();
}

function draw() {
  for (const { shape, state } of requests) shape.dataset.state = state;
  const waiting = those("waiting");
  for (const [place, { shape }] of waiting.entries())
    shape.style.setProperty("--place", place);
  const [holder] = those("holding", "dead", "offline");
  // During a handover there is briefly no holder. Keep showing the lock as
  // held, unless none or all of the requests wait.
  const empty = { 0: "free", [REQUESTS]: "taken" }[waiting.length] ?? "holding";
  lock.className = holder?.state ?? empty;
  lock.dataset.label = LABELS[lock.className];
  const status = `${holder?.number ?? ""} ${lock.dataset.label}`;
  stage.ariaLabel = `${status}, ${waiting.length} waiting`;
  for (const button of buttons)
    button.ariaDisabled = buttons.some(({ id }) => id === lock.className);
  stop.textContent = budget > 0 ? "Stop" : "Start";
}

function countDown(until) {
  const left = until - performance.now();
  seconds.textContent = `${Math.max(Math.ceil(left / 1000), 0)} s`;
  if (left > 0) setTimeout(countDown, left % 1000, until);
  else if (those("waiting").length === 0) those("dead").forEach(remove);
}

/**
 * Stops starting requests, closes the waiting ones, and reconnects those that
 * are offline.
 */
function end(reason) {
  news.textContent = reason;
  budget = 0;
  for (const request of those("waiting")) {
    remove(request);
    request.socket.close();
  }
  for (const { socket } of those("offline", "late")) socket.send("online");
  draw();
}

for (const button of buttons) {
  button.addEventListener("click", () => {
    // Uses ariaDisabled because a `disabled` button would lose the focus.
    if (fate || button.ariaDisabled === "true") return;
    budget = BUDGET;
    fate = button.id;
    for (const { socket } of those("holding")) socket.send("offline");
  });
}
stop.addEventListener("click", () => {
  if (budget > 0) return end(STOPPED);
  news.textContent = RULE;
  budget = BUDGET;
  draw();
});

join();
setInterval(() => {
  if (
    budget === 0 ||
    document.hidden ||
    those("waiting", "holding", "dead", "offline").length >= REQUESTS
  )
    return;
  if (--budget > 0) join();
  else end(STOPPED);
}, 350);
