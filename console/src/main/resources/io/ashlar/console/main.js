// The console's entry point: shows the login, or the page that the URL names.

/** @import { Section } from "./core/router.js" */
import { closeForms } from "./components/form.js";
import { shell } from "./components/shell.js";
import { errorNotice } from "./components/widgets.js";
import { mount, update } from "./core/rendering.js";
import { Route } from "./core/router.js";
import { login, resume } from "./core/session.js";
import { auditPage } from "./pages/audit.js";
import { hostsPage } from "./pages/hosts.js";
import { jobsPage } from "./pages/jobs.js";
import { loginPage } from "./pages/login.js";
import { nodesPage } from "./pages/nodes.js";
import { overviewPage } from "./pages/overview.js";
import { volumePage } from "./pages/volume.js";
import { volumesPage } from "./pages/volumes.js";

/** @type {Section[]} */
const SECTIONS = [
  { id: "overview", title: "Overview", page: overviewPage },
  { id: "nodes", title: "Nodes", page: nodesPage },
  { id: "volumes", title: "Volumes", page: volumesPage, detail: volumePage },
  { id: "hosts", title: "Hosts", page: hostsPage },
  { id: "jobs", title: "Jobs", page: jobsPage },
  { id: "audit", title: "Audit log", page: auditPage },
];

/** @type {Route | undefined} */
let route;

function view() {
  const { session } = login;
  if (route && (route.session !== session || route.fragment !== location.hash)) {
    route.close();
    route = undefined;
    closeForms();
  }
  if (!session) {
    document.title = "Log in · Ashlar";
    return loginPage();
  }
  route ??= new Route(SECTIONS, session, errorNotice);
  document.title = `${route.section.title} · Ashlar`;
  return shell(SECTIONS, route);
}

addEventListener("hashchange", () => {
  update();
  // As after loading a page, the keyboard and screen readers start at its heading.
  queueMicrotask(() => {
    document.querySelector("h1")?.focus();
    scrollTo(0, 0);
  });
});

await resume();
mount(/** @type {HTMLElement} */ (document.getElementById("app")), view);
