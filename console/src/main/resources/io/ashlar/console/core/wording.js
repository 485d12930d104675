// The API's remedies name commands and their options. This puts the console's pages, buttons and fields in their place.
// A command stays where the console has nothing for it.

/** @type {[RegExp, string][]} */
const OPTIONS = [
  [/repeat it with --yes, .*in the API\)/, 'confirm "Reduce the protection"'],
  [/repeat this with --assume-detached/g, 'confirm "The hosts have detached the volume"'],
  [/repeat with --force \(force=true in the API\)/, 'confirm "Force"'],
  [/repeat with --force \(force: true in the API\)/, 'confirm "Allow a code and replicas"'],
  [/if it is complete, add --force/, 'if it is complete, confirm "Force"'],
  [/under another name \(--as, --suffix\)/, 'with another "New name" or "Suffix"'],
  [/'s --label and --project/, "'s labels and project"],
  [/with 'ashlar node maintenance begin --allow-pause'/, 'with "Accept that hosts pause"'],
  [/the schedules' --keep/, 'the schedules\' "Keep"'],
  [/(forget one|leave it out) with --remove/, '$1 with "Edit"'],
  [/use --shrink/, "use 'ashlar volume resize --shrink'"],
  [/add --unpinned/, "use 'ashlar backup restore --unpinned'"],
  [/, or unmap it everywhere with 'ashlar volume delete \S+ --now'/, ""],
];

/** @type {Record<string, string>} by the command that shows the same */
const PAGES = {
  audit: "the Audit log",
  "backup list": "the repository's page",
  "backup repository list": "the Backups page",
  "backup status": "the Backups page",
  capacity: "the Overview",
  health: "the Overview",
  "host paths": "the Hosts page",
  "job list": "the Jobs page",
  "lock show": "the Settings page",
  "mirror peer list": "the Mirrors page",
  "mirror status": "the Mirrors page",
  "node list": "the Nodes page",
  "node show": "the Nodes page",
  "notify list": "the Settings page",
  "pool list": "the Pools page",
  "project list": "the Access page",
  "snapshot list": "the Snapshots page",
  "token list": "the Access page",
  "volume list": "the Volumes page",
  "volume show": "the volume's page",
  "volume trash": "the Trash",
};

/** @type {Record<string, [button: string, page: string, ...options: string[]]>} by command; its form has fields for the options */
const BUTTONS = {
  "backup policy set": ["Edit", "the Backups page", "--add", "--remove", "--keep-last", "--label", "--project"],
  "backup prune": ["Prune", "the Backups page"],
  "backup repository check": ["Check", "the Backups page"],
  "backup run": ["Run", "the Backups page"],
  "backup verify": ["Verify", "the Backups page"],
  "device drain": ["Drain", "the Nodes page"],
  "device uncordon": ["Uncordon", "the Nodes page"],
  "host chap": ["Set", "the host's page, for CHAP"],
  "host create": ["Add host", "the Hosts page"],
  "host dhchap": ["Set", "the host's page, for DH-HMAC-CHAP"],
  "host tls": ["Set", "the host's page, for TLS"],
  "host-group create": ["Create host group", "the Hosts page"],
  "job resume": ["Resume", "the Jobs page"],
  "lock cancel": ["Withdraw", "the Settings page"],
  "lock set": ["Edit lock", "the Settings page", "--trash-min"],
  "mirror accept": ["Accept", "the mirror's page"],
  "mirror failover": ["Fail over", "the mirror's page"],
  "mirror peer add": ["Accept an invitation", "the Mirrors page"],
  "mirror peer invite": ["Invite a cluster", "the Mirrors page"],
  "mirror promote": ["Promote", "the mirror's page", "--force"],
  "mirror rehearse": ["Rehearse", "the mirror's page"],
  "mirror resume": ["Resume", "the mirror's page"],
  "mirror resync": ["Resync", "the mirror's page"],
  "mirror set": ["Edit", "the mirror's page"],
  "mirror sync": ["Sync", "the mirror's page"],
  "node maintenance end": ["End maintenance", "the Nodes page"],
  "notify test": ["Test", "the Settings page"],
  "pool set": ["Edit", "the Pools page", "--code"],
  "project set": ["Quotas", "the Access page", "--snapshot-capacity", "--lock-max"],
  "snapshot delete": ["Delete", "the Snapshots page"],
  "snapshot rollback": ["Roll back", "the Snapshots page"],
  "snapshot schedule set": ["Edit", "the Schedules page", "--add", "--remove", "--label", "--project"],
  "sso set": ["Set provider", "the Settings page"],
  "volume map": ["Map", "the volume's page"],
  "volume priority": ["Priority", "the volume's page"],
  "volume purge": ["Purge", "the Trash page"],
  "volume qos": ["QoS", "the volume's page"],
};

const COMMAND = /(list [\w ]+ with |run )?'ashlar ([^']+)'/g;

/**
 * @param {string} whole
 * @param {string | undefined} lead the words before the command
 * @param {string} command with its arguments
 */
function place(whole, lead, command) {
  /** @param {string} key */
  const begins = (key) => `${command} `.startsWith(`${key} `);
  const options = command.match(/--[\w-]+/g) ?? [];
  const page = Object.keys(PAGES).find(begins);
  if (page && options.length === 0) {
    return `${lead ? "see " : ""}${PAGES[page]}`;
  }
  const [button, where, ...fields] = BUTTONS[Object.keys(BUTTONS).find(begins) ?? ""] ?? [];
  return button && options.every((option) => fields.includes(option))
    ? `${lead ? "use " : ""}"${button}" on ${where}`
    : whole;
}

/** @param {string} message of the API */
export function inConsoleTerms(message) {
  const text = OPTIONS.reduce((each, [option, field]) => each.replace(option, field), message).replace(COMMAND, place);
  // Options without their command would be taken for fields.
  return /\s--[a-z]/.test(text) && !/'\w+ [^']*'/.test(text) ? `${text} (on the command line)` : text;
}
