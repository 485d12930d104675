// The console's entry point: shows the login, or the page that the URL names.

/** @import { Section } from "./core/router.js" */
import { closeDialogs } from "./components/dialog.js";
import { shell } from "./components/shell.js";
import { errorNotice } from "./components/widgets.js";
import { mount, update } from "./core/rendering.js";
import { Route } from "./core/router.js";
import { login, resume } from "./core/session.js";
import { accessPage } from "./pages/access.js";
import { auditPage } from "./pages/audit.js";
import { backupsPage } from "./pages/backups.js";
import { hostPage } from "./pages/host.js";
import { hostsPage } from "./pages/hosts.js";
import { jobsPage } from "./pages/jobs.js";
import { loginPage } from "./pages/login.js";
import { mirrorPage } from "./pages/mirror.js";
import { mirrorsPage } from "./pages/mirrors.js";
import { nodesPage } from "./pages/nodes.js";
import { overviewPage } from "./pages/overview.js";
import { poolPage } from "./pages/pool.js";
import { poolsPage } from "./pages/pools.js";
import { repositoryPage } from "./pages/repository.js";
import { schedulesPage } from "./pages/schedules.js";
import { settingsPage } from "./pages/settings.js";
import { slowestPage } from "./pages/slowest.js";
import { snapshotsPage } from "./pages/snapshots.js";
import { trashPage } from "./pages/trash.js";
import { volumePage } from "./pages/volume.js";
import { volumesPage } from "./pages/volumes.js";

/** @type {Section[]} */
const SECTIONS = [
  ...group("Overview", { id: "overview", title: "Overview", page: overviewPage }),
  ...group(
    "Storage",
    { id: "volumes", title: "Volumes", page: volumesPage, detail: volumePage, isForProjects: true },
    { id: "snapshots", title: "Snapshots", page: snapshotsPage, isForProjects: true },
    { id: "pools", title: "Pools", page: poolsPage, detail: poolPage },
    { id: "trash", title: "Trash", page: trashPage, isForProjects: true },
  ),
  ...group("Hosts", { id: "hosts", title: "Hosts", page: hostsPage, detail: hostPage, isForProjects: true }),
  ...group(
    "Protection",
    { id: "schedules", title: "Schedules", page: schedulesPage, isForProjects: true },
    { id: "backups", title: "Backups", page: backupsPage, detail: repositoryPage },
    { id: "mirrors", title: "Mirrors", page: mirrorsPage, detail: mirrorPage },
  ),
  ...group(
    "Cluster",
    { id: "nodes", title: "Nodes", page: nodesPage },
    { id: "jobs", title: "Jobs", page: jobsPage, isForProjects: true },
    { id: "slowest", title: "Slow commands", page: slowestPage },
  ),
  ...group(
    "Administration",
    { id: "access", title: "Access", page: accessPage, isForProjects: true },
    { id: "settings", title: "Settings", page: settingsPage },
    { id: "audit", title: "Audit log", page: auditPage, isForProjects: true },
  ),
];

/**
 * @param {string} title
 * @param {...Omit<Section, "group">} sections
 */
function group(title, ...sections) {
  return sections.map((section) => ({ ...section, group: title }));
}

/** @type {Route | undefined} */
let route;

function view() {
  const { session } = login;
  if (route && (route.session !== session || route.fragment !== location.hash)) {
    route.close();
    route = undefined;
    closeDialogs();
  }
  if (!session) {
    document.title = "Log in · Ashlar";
    return loginPage();
  }
  const sections = SECTIONS.filter((section) => section.isForProjects || !session.identity.project);
  route ??= new Route(sections, session, errorNotice);
  document.title = [session.clusterName, route.section.title, "Ashlar"].filter(Boolean).join(" · ");
  return shell(sections, route);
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
