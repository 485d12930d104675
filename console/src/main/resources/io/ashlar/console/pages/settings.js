// The cluster's name, notification channels, the cluster lock, single sign-on and the preferred site.

/** @import { Channel, DelayedChange, Locks, Settings, SsoOffer } from "contract" */
/** @import { Resource } from "../core/polling.js" */
/** @import { Page } from "../core/router.js" */
import { addMailChannel, addWebhook, deleteChannel, testChannel } from "../actions/channels.js";
import { cancelChange, editLocks } from "../actions/locks.js";
import { nameCluster, preferSite } from "../actions/nodes.js";
import { editSso, turnSsoOff } from "../actions/sso.js";
import { Table } from "../components/table.js";
import { action, badge, card, facts, loaded, pageHeading, remark } from "../components/widgets.js";
import { duration, number, sentence, time } from "../core/format.js";
import { html, nothing } from "../core/libraries.js";

const ADMIN = { needsAdmin: true };

/** @type {Table<Channel>} */
const channelsTable = new Table({
  noun: "channels",
  empty: "No channels. Nobody is told when the cluster's health changes.",
  key: ({ name }) => name,
  columns: [
    { title: "Channel", cell: ({ name }) => html`<strong>${name}</strong>` },
    { title: "Destination", kind: "text", cell: ({ summary }) => summary },
    {
      title: "State",
      kind: "text",
      cell: ({ error }) => (error ? [badge("Failing", "warning"), remark(error)] : badge("No error", "good")),
    },
    {
      title: "Actions",
      kind: "buttons",
      cell: ({ name }) => [
        action("Test", () => testChannel(name), { ...ADMIN, subject: name }),
        action("Delete", () => deleteChannel(name), { ...ADMIN, subject: name, style: "danger" }),
      ],
    },
  ],
});

/** @type {Table<DelayedChange>} */
const changesTable = new Table({
  noun: "delayed changes",
  key: ({ id }) => id,
  columns: [
    { title: "Delayed change", kind: "text", cell: ({ description }) => sentence(description) },
    { title: "Takes effect", kind: "time", cell: ({ due }) => time(due) },
    {
      title: "Actions",
      kind: "buttons",
      cell: (change) => action("Withdraw", () => cancelChange(change), { ...ADMIN, subject: `change ${change.id}` }),
    },
  ],
});

/** @type {Page} */
export function settingsPage({ poller }) {
  /** @type {Resource<Channel[]>} */
  const channels = poller.poll("/v1/channels");
  /** @type {Resource<Locks>} */
  const locks = poller.poll("/v1/locks");
  /** @type {Resource<SsoOffer>} */
  const sso = poller.poll("/v1/sso");
  /** @type {Resource<Settings>} */
  const settings = poller.poll("/v1/settings");
  return () => [
    pageHeading("Settings"),
    loaded(settings, ({ name }) =>
      card(
        "Cluster",
        facts({ Name: name || "None" }),
        action("Name the cluster", () => nameCluster(name), ADMIN),
      ),
    ),
    card("Notifications", channelsTable.renderLoaded(channels), [
      action("Add e-mail", addMailChannel, ADMIN),
      action("Add webhook", addWebhook, ADMIN),
    ]),
    loaded(locks, locksCard),
    loaded(sso, ssoCard),
    loaded(settings, ({ preferredSite }) =>
      card(
        "Sites",
        facts({ "Continues if only the link between two sites fails": preferredSite || "The first by name" }),
        action("Prefer a site", () => preferSite(preferredSite), ADMIN),
      ),
    ),
  ];
}

/** @param {Locks} locks */
function locksCard(locks) {
  const isOn = locks.delaySeconds > 0;
  const values = facts({
    State: isOn ? `On, with a delay of ${duration(locks.delaySeconds)}` : "Off",
    "Least time in the trash": isOn ? duration(locks.trashSecondsMin) : undefined,
    "Longest lock": duration(locks.lockSecondsMax),
    "Locked snapshots": number(locks.lockedSnapshots),
  });
  return card(
    "Cluster lock",
    [values, locks.changes.length > 0 ? changesTable.render(locks.changes) : nothing],
    action("Edit lock", () => editLocks(locks), ADMIN),
  );
}

/** @param {SsoOffer} offer */
function ssoCard({ isOn }) {
  return card("Single sign-on", facts({ State: isOn ? "On" : "Off" }), [
    action(isOn ? "Edit provider" : "Set provider", editSso, ADMIN),
    isOn ? action("Turn off", turnSsoOff, { ...ADMIN, style: "danger" }) : nothing,
  ]);
}
