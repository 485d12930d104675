// The commands with which a Linux host attaches a volume.

/** @import { Host, Node, Status, Volume } from "contract" */

const NVME_TIMEOUTS = "--keep-alive-tmo=5 --reconnect-delay=2 --ctrl-loss-tmo=-1";

/**
 * @typedef {object} Recipe
 * @property {string} [commands]
 * @property {string} [note] what the commands need, or why the host cannot use the protocol
 */

/** @param {Host["chap"] | undefined} secret */
function isSet(secret) {
  return Boolean(secret) && secret !== "NONE";
}

/** @param {Host | undefined} host */
function hasNvmeKey(host) {
  return isSet(host?.dhchap) || Boolean(host?.tls);
}

/** @param {Node[]} nodes those that are up come first */
function addressesOf(nodes) {
  return nodes
    .filter((node) => !node.witness)
    .toSorted((a, b) => Number(b.up) - Number(a.up))
    .map((node) => node.addresses);
}

/** @param {Record<string, string | false>} files what each must contain, by its name */
function filesNote(files) {
  const parts = Object.entries(files).flatMap(([file, content]) => (content ? [`${content} as ${file}`] : []));
  return parts.length > 0 ? `First save ${parts.join(", and ")}, readable only by root.` : undefined;
}

/**
 * @param {Volume} volume
 * @param {Status} status
 * @param {Host | undefined} host none for one that was never added
 * @returns {Recipe}
 */
export function iscsiRecipe({ wwn }, { target, nodes }, host) {
  if (host?.name.startsWith("nqn.")) {
    return { note: "This host has no IQN." };
  }
  if (hasNvmeKey(host) && !isSet(host?.chap)) {
    return { note: "This host has an NVMe key, so it needs a CHAP secret to use iSCSI." };
  }
  const isMutual = host?.chap === "MUTUAL";
  const settings = Object.entries({
    ...(host && isSet(host.chap) && { authmethod: "CHAP", username: shellWord(host.name), password: read("chap") }),
    ...(isMutual && { username_in: shellWord(target), password_in: read("chap-mutual") }),
  });
  const portal = `-t sendtargets -p ${shellWord(addressesOf(nodes)[0].iscsi)}`;
  const node = `iscsiadm -m node -T ${shellWord(target)}`;
  /** @type {(record: string, prefix: string) => string[]} */
  const updates = (record, prefix) =>
    settings.map(([name, value]) => `${record} -o update -n ${prefix}.auth.${name} -v ${value}`);
  const discovery =
    settings.length === 0
      ? [`iscsiadm -m discovery ${portal} -o new`]
      : [
          `iscsiadm -m discoverydb ${portal} -o new`,
          ...updates(`iscsiadm -m discoverydb ${portal}`, "discovery.sendtargets"),
          `iscsiadm -m discoverydb ${portal} -o new --discover`,
        ];
  return {
    note: filesNote({
      "chap.secret": settings.length > 0 && "the CHAP secret",
      "chap-mutual.secret": isMutual && "the mutual secret",
    }),
    commands: [
      ...discovery,
      ...updates(node, "node.session"),
      `${node} --login`,
      "iscsiadm -m session --rescan",
      `# /dev/disk/by-id/dm-uuid-mpath-3${wwn}`,
    ].join("\n"),
  };
}

/**
 * @param {Volume} volume
 * @param {Status} status
 * @param {Host | undefined} host none for one that was never added
 * @returns {Recipe}
 */
export function nvmeRecipe({ identity }, { subsystemNqn, nodes }, host) {
  const portals = addressesOf(nodes).flatMap(({ nvmePortals }) => nvmePortals);
  if (!subsystemNqn || portals.length === 0) {
    return { note: "No node has an NVMe/TCP portal." };
  }
  if (host && !host.name.startsWith("nqn.") && !host.nqns?.length) {
    return { note: 'This host has no NQN. To use NVMe, use "Add NQN" on its page.' };
  }
  if (isSet(host?.chap) && !hasNvmeKey(host)) {
    return { note: "This host has a CHAP secret, so it needs a DH-HMAC-CHAP or TLS key to use NVMe." };
  }
  const isMutual = host?.dhchap === "MUTUAL";
  const subsystem = shellWord(subsystemNqn);
  const options = [
    isSet(host?.dhchap) && `--dhchap-secret ${read("dhchap")}`,
    isMutual && `--dhchap-ctrl-secret ${read("dhchap-mutual")}`,
    host?.tls && "--tls",
    NVME_TIMEOUTS,
  ]
    .filter(Boolean)
    .join(" ");
  return {
    note: filesNote({
      "dhchap.secret": isSet(host?.dhchap) && "the DH-HMAC-CHAP secret",
      "dhchap-mutual.secret": isMutual && "the mutual secret",
      "tls.secret": Boolean(host?.tls) && "the TLS key",
    }),
    commands: [
      "modprobe nvme-tcp",
      ...(host?.tls
        ? [
            "systemctl restart tlshd # with keyrings=.nvme in /etc/tlshd.conf",
            `nvme check-tls-key --insert --identity 1 --keydata ${read("tls")} --subsysnqn ${subsystem}`,
          ]
        : []),
      // The keys are for the subsystem only, and connect-all would also use them for the discovery.
      ...(hasNvmeKey(host)
        ? portals.map((portal) => `nvme connect ${nvmeAddress(portal)} -n ${subsystem} ${options}`)
        : [`nvme connect-all ${nvmeAddress(portals[0])} ${options}`]),
      `# /dev/disk/by-id/nvme-uuid.${identity}`,
    ].join("\n"),
  };
}

/** @param {string} portal */
function nvmeAddress(portal) {
  const colon = portal.lastIndexOf(":");
  const address = portal.slice(0, colon).replaceAll(/[[\]]/g, "");
  return `-t tcp -a ${shellWord(address)} -s ${shellWord(portal.slice(colon + 1))}`;
}

/** @param {string} secret its file keeps it out of the shell's history */
function read(secret) {
  return `"$(cat ${secret}.secret)"`;
}

/** @param {string} text */
export function shellWord(text) {
  return /^[\w.:@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
