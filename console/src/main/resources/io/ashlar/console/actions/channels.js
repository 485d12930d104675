// Forms that add, test and delete notification channels.

/** @import { SetChannel } from "contract" */
/** @import { Values } from "../components/form.js" */
import { authoritiesField, checkboxField, selectField, sideBySide, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { path } from "../core/api.js";
import { requireUnused, unchangedFromNow } from "../core/objects.js";

/**
 * @param {string} title
 * @param {unknown[]} fields
 * @param {(values: Values) => SetChannel} settings
 */
function addChannel(title, fields, settings) {
  openForm({
    title,
    content: [textField("Name", "name"), fields, authoritiesField()],
    submit: "Add",
    check: ({ name }) => requireUnused("channels", name),
    change: (values) => ({
      method: "PUT",
      url: path`/v1/channels/${values.name}`,
      body: { ...settings(values), urlSecret: values.url, caCertificates: values.authorities || undefined },
    }),
    confirmation: ({ name }) => `Added channel ${name}. Test it to be sure.`,
  });
}

export function addMailChannel() {
  const fields = [
    textField("Server", "url", { hint: "smtp://HOST:587 with STARTTLS, or smtps://HOST:465." }),
    sideBySide(textField("From", "from"), textField("To", "to", { hint: "Addresses, with commas between them." })),
    sideBySide(
      textField("User", "user", { isOptional: true }),
      textField("Password", "password", { isOptional: true, isSecret: true }),
    ),
    checkboxField("A relay without TLS", "noTls"),
  ];
  return addChannel("Add an e-mail channel", fields, ({ from, to, user, password, noTls }) => ({
    from,
    to: to.split(/\s*[,;]\s*/).filter(Boolean),
    user: user || undefined,
    passwordSecret: password || undefined,
    noTls: Boolean(noTls),
  }));
}

export function addWebhook() {
  const kinds = [
    { value: "json", text: "JSON" },
    { value: "slack", text: "Slack" },
    { value: "teams", text: "Microsoft Teams" },
    { value: "discord", text: "Discord" },
    { value: "heartbeat", text: "Heartbeat: a request every minute, and no messages" },
  ];
  const fields = [textField("URL", "url"), selectField("Kind", "kind", kinds)];
  return addChannel("Add a webhook", fields, ({ kind }) => ({ kind }));
}

/** @param {string} name */
export async function testChannel(name) {
  openConfirmation({
    verb: "Test",
    subject: `channel ${name}`,
    effect: "This node sends it a test message.",
    check: await unchangedFromNow("channels", name),
    change: { method: "POST", url: path`/v1/channels/${name}/test` },
    done: "Sent a message to",
  });
}

/** @param {string} name */
export async function deleteChannel(name) {
  openConfirmation({
    verb: "Delete",
    subject: `channel ${name}`,
    effect: "It gets no more notifications.",
    check: await unchangedFromNow("channels", name),
    change: { method: "DELETE", url: path`/v1/channels/${name}` },
    done: "Deleted",
  });
}
