// Forms that pair this cluster with another, for mirrors.

/** @import { AddPeer, InvitePeer } from "contract" */
import { linesField, textField } from "../components/fields.js";
import { openConfirmation, openForm } from "../components/form.js";
import { ApiError, path } from "../core/api.js";
import { list, unchangedFromNow } from "../core/objects.js";
import { parseList } from "../core/parse.js";

function peerFields() {
  return [
    textField("Name of the other cluster", "name"),
    textField("Own addresses", "addresses", {
      isOptional: true,
      hint: "Only behind NAT: this cluster's API as the other one reaches it, as HOST:PORT.",
    }),
  ];
}

export function invitePeer() {
  openForm({
    title: "Invite a cluster",
    content: peerFields(),
    submit: "Invite",
    check: async ({ name }) => {
      // Inviting it again would revoke its token.
      if ((await list("mirror-peers")).some((peer) => peer.name === name && peer.cluster)) {
        throw new ApiError("exists", `peer ${name} is paired already`, "choose another name");
      }
    },
    change: ({ name, addresses }) => ({
      method: "POST",
      url: path`/v1/mirror-peers/${name}/invitation`,
      body: /** @satisfies {InvitePeer} */ ({ addresses: addresses ? parseList(addresses) : undefined }),
    }),
    confirmation: ({ name }) => `Invited ${name}`,
    secretUse: "Accept this invitation on the other cluster within a day, and keep it secret.",
  });
}

export function acceptInvitation() {
  openForm({
    title: "Accept an invitation",
    content: [linesField("Invitation", "invitation", { hint: "As the other cluster has shown it." }), peerFields()],
    submit: "Accept",
    change: ({ name, invitation, addresses }) => ({
      method: "PUT",
      url: path`/v1/mirror-peers/${name}`,
      body: /** @satisfies {AddPeer} */ ({
        invitationSecret: invitation,
        addresses: addresses ? parseList(addresses) : undefined,
      }),
    }),
    confirmation: ({ name }) => `Paired with ${name}.`,
  });
}

/** @param {string} name */
export async function deletePeer(name) {
  openConfirmation({
    verb: "Delete",
    subject: `peer ${name}`,
    effect: "Its token is revoked. Delete its mirrors first.",
    check: await unchangedFromNow("mirror-peers", name),
    change: { method: "DELETE", url: path`/v1/mirror-peers/${name}` },
    done: "Deleted",
  });
}
