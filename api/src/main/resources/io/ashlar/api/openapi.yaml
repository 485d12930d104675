# The contract of the administration API. The build generates from it the records (Schemas), the clients'
# requests (Api) and the server's routes (Routes). ContractTest in cli compares it with the verbs of the ashlar command.
#
# x-ashlar-handler says how a node serves an operation. It is left out of the document that nodes serve.
#   call: a method below Operations, such as storage.volumes.rename. It takes the path parameters, the body and the
#     query parameters, in this order. Without it, the route is the method in Handlers with the operationId's name.
#   caller: true passes the Caller as the last argument.
#   secret: true keeps the response out of caches and of the control state.
#   direct: true bypasses Changes: the request needs no leader, has no dry run, and its handler writes any audit entry.
#   numbered, named: the field by which a list is paginated, if it is a number or text.
# x-ashlar-common: true marks a query parameter that is not an argument of handlers or of Api. It is not served either.
# x-ashlar-verbs names the verbs that use an operation; none use what is for programs alone.
# x-ashlar-audit describes a change in the audit log; {name} is a path parameter or a field of the body.
# x-ashlar-role is the least role that may use it on a secure cluster; the node enforces this field.
# x-ashlar-projects: true admits tokens that are limited to a project. The handler then sees only that
# project's part of the control state, and must filter whatever else it reads; see ProjectIsolationTest.
# x-ashlar-secret: true keeps a schema's values out of logs.
# x-ashlar-builder: true gives a record builder() and toBuilder(). It is not served.
# x-ashlar-keys is the type of a map's keys, Integer or UUID, if they are not free text.
openapi: 3.1.0
info:
  title: Ashlar
  summary: Administration API of Ashlar, a replicated block store.
  description: >-
    Every node serves the same API. Paths include the API version. Within a version, fields and
    operations may be added, but are never renamed or given another meaning, and the minor version
    of this document increases; ignore unknown fields. Changes with unknown fields or query
    parameters are refused; GET ignores unknown query parameters. HEAD behaves like GET, without the
    body.
  version: 1.19.0
  x-ashlar-release: 0.8.0
  license:
    name: Apache License 2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:7480
    description: A node of a development cluster
security: [{token: []}]
tags:
  - {name: cluster, description: Cluster}
  - {name: nodes, description: Nodes and devices}
  - {name: pools, description: Pools and placement groups}
  - {name: jobs, description: Jobs and scrubs}
  - {name: volumes, description: Volumes}
  - {name: snapshots, description: Snapshots and clones}
  - {name: backups, description: Backups of volumes}
  - {name: mirrors, description: Mirrors and their peers}
  - {name: peer, description: Requests between mirror peers}
  - {name: hosts, description: 'Hosts, host groups and mappings'}
  - {name: keys, description: Cluster keys}
  - {name: access, description: Tokens and joining}
  - {name: projects, description: Projects and quotas}
  - {name: recovery, description: State exports and recovery}

paths:
  /v1/openapi.json:
    get:
      operationId: showContract
      tags: [cluster]
      summary: This document.
      description: >-
        `info.version` increases when something is added.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [api]
      responses:
        '200':
          description: An OpenAPI document
          content: {application/json: {schema: {type: object}}}
  /v1/status:
    get:
      operationId: showStatus
      x-ashlar-handler: {call: cluster.status.status}
      tags: [cluster]
      summary: Cluster status; also available without a Raft leader.
      description: >-
        Served from this node's own view; `inTouch` says whether it is in contact with a leader.
        `warnings` has a line for each unmuted health condition that the other fields do not show.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [status, volume show, bench]
      responses:
        '200': {description: The cluster, content: {application/json: {schema: {$ref: '#/components/schemas/Status'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/health:
    get:
      operationId: showHealth
      x-ashlar-handler: {call: monitoring.health.report}
      tags: [cluster]
      summary: Health conditions and mutes; also available without a Raft leader.
      description: >-
        The codes are stable, and later versions may add more. The texts are for people.
      x-ashlar-role: viewer
      x-ashlar-verbs: [health]
      responses:
        '200': {description: The report, content: {application/json: {schema: {$ref: '#/components/schemas/HealthReport'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/health/mutes/{code}:
    parameters: [{name: code, in: path, required: true, description: A health code, schema: {type: string}}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: muteHealth
      x-ashlar-handler: {call: monitoring.health.mute}
      tags: [cluster]
      summary: Mute a condition for a time, whether or not it is present now.
      description: >-
        Fails with `locked` for the codes in the health report's `unmutable`.
      x-ashlar-audit: muted {code}
      x-ashlar-role: operator
      x-ashlar-verbs: [health mute]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/SetMute'}}}}
      responses:
        '200': {description: The mute, content: {application/json: {schema: {$ref: '#/components/schemas/Mute'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
        - {name: subject, in: query, description: 'The subject that the mute names, if it names one', schema: {type: string}}
      operationId: unmuteHealth
      x-ashlar-handler: {call: monitoring.health.unmute}
      tags: [cluster]
      summary: End a mute.
      x-ashlar-audit: unmuted {code}
      x-ashlar-role: operator
      x-ashlar-verbs: [health unmute]
      responses:
        '204': {description: Ended}
        default: {$ref: '#/components/responses/Failure'}
  /v1/channels:
    get:
      operationId: listChannels
      x-ashlar-handler: {call: monitoring.channels.list}
      tags: [cluster]
      summary: The notification channels, without their secrets.
      x-ashlar-role: viewer
      x-ashlar-verbs: [notify list]
      responses:
        '200': {description: Channels, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Channel'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/channels/{channel}:
    parameters: [{name: channel, in: path, required: true, description: Name of the channel, schema: {type: string}}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setChannel
      x-ashlar-handler: {call: monitoring.channels.set}
      tags: [cluster]
      summary: Send changes in health to e-mail addresses or a webhook.
      description: >-
        The settings are encrypted with the cluster key.
      x-ashlar-audit: set notification channel {channel}
      x-ashlar-role: admin
      x-ashlar-verbs: [notify set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/SetChannel'}}}}
      responses:
        '200': {description: The channel, content: {application/json: {schema: {$ref: '#/components/schemas/Channel'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: deleteChannel
      x-ashlar-handler: {call: monitoring.channels.delete}
      tags: [cluster]
      summary: Remove a notification channel.
      x-ashlar-audit: removed notification channel {channel}
      x-ashlar-role: admin
      x-ashlar-verbs: [notify delete]
      responses:
        '204': {description: Removed}
        default: {$ref: '#/components/responses/Failure'}
  /v1/channels/{channel}/test:
    parameters: [{name: channel, in: path, required: true, description: Name of the channel, schema: {type: string}}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: testChannel
      x-ashlar-handler: {call: monitoring.channels.test}
      tags: [cluster]
      summary: Send a test message from this node.
      x-ashlar-audit: tested notification channel {channel}
      x-ashlar-role: admin
      x-ashlar-verbs: [notify test]
      responses:
        '200': {description: It was delivered, content: {application/json: {schema: {$ref: '#/components/schemas/Channel'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/support-bundle:
    get:
      operationId: makeSupportBundle
      tags: [cluster]
      summary: The state of the cluster, and the logs, metrics and thread dumps of all nodes.
      x-ashlar-role: admin
      x-ashlar-verbs: [support-bundle]
      responses:
        '200':
          description: A ZIP archive
          headers:
            Ashlar-Missing-Nodes: {description: 'Ids of the nodes that did not answer, separated by commas', schema: {type: string}}
          content: {application/zip: {schema: {type: string, format: binary}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/support-bundle:
    get:
      operationId: makeLocalSupportBundle
      tags: [nodes]
      summary: This node's part of a support bundle. For use by other nodes.
      x-ashlar-role: admin
      x-ashlar-verbs: []
      parameters: [{name: logBytes, in: query, description: How much of the end of the log, schema: {type: integer, minimum: 1, maximum: 16777216, default: 16777216}}]
      responses:
        '200': {description: A ZIP archive, content: {application/zip: {schema: {type: string, format: binary}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local:
    get:
      operationId: showLocal
      x-ashlar-handler: {call: cluster.status.local}
      tags: [nodes]
      summary: This node's own status. For use by other nodes.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      responses:
        '200': {description: The responding node, content: {application/json: {schema: {$ref: '#/components/schemas/Local'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/capacity:
    get:
      operationId: showCapacity
      x-ashlar-handler: {call: cluster.capacity.all}
      tags: [cluster]
      summary: Capacity per pool and failure domain, with a forecast.
      description: >-
        A pool's free space is what hosts could still write to it before the first of its nodes is
        full. `filling` estimates when that happens at the current growth rate. Nodes keep one
        sample per minute at first, and later one per hour, for three weeks; a forecast needs a day of
        samples, or an hour of steady growth.
      x-ashlar-role: viewer
      x-ashlar-verbs: [capacity, bench]
      parameters: [{name: lose, in: query, description: A node whose loss to simulate, schema: {type: integer}}]
      responses:
        '200': {description: The capacity, content: {application/json: {schema: {$ref: '#/components/schemas/Capacity'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/capacity:
    get:
      operationId: showLocalCapacity
      x-ashlar-handler: {call: cluster.capacity.local}
      tags: [nodes]
      summary: Usage and growth of this node's devices. For use by other nodes.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      responses:
        '200': {description: This node's capacity, content: {application/json: {schema: {$ref: '#/components/schemas/LocalCapacity'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/usage:
    get:
      operationId: showUsage
      x-ashlar-handler: {call: storage.usage.show}
      tags: [volumes]
      summary: What each volume and its snapshots store, and what fills each pool.
      description: >-
        The figures count one replica before compression, and no zeros. The nodes keep them in
        memory. They count what has changed for up to 0.4 s before they answer, and go on
        afterwards. A pool's volumes are missing until one of its placement groups is counted.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [volume list, volume show, volume trash, snapshot list, snapshot show, capacity]
      parameters: [{name: volume, in: query, description: 'Only this volume, and no pools', schema: {type: string}}, {name: snapshots, in: query, description: Add what deleting each snapshot would free, schema: {type: boolean}}]
      responses:
        '200': {description: The usage, content: {application/json: {schema: {$ref: '#/components/schemas/Usage'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/usage:
    get:
      operationId: showLocalUsage
      x-ashlar-handler: {call: storage.usage.local}
      tags: [nodes]
      summary: The blocks in the groups of which this node is primary. For use by other nodes.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      parameters: [{name: volume, in: query, description: 'Only the volume with this id, and those that it was cloned from; 0 for all', schema: {type: integer, format: int64, minimum: 0}}, {name: snapshots, in: query, description: Add the blocks that only one snapshot reads, schema: {type: boolean}}]
      responses:
        '200': {description: This node's counts, content: {application/json: {schema: {$ref: '#/components/schemas/LocalUsage'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/audit:
    get:
      operationId: listAudit
      tags: [cluster]
      summary: >-
        The audit log: who changed what, and when. Returns the newest entries, in chronological
        order.
      description: >-
        The cluster keeps the newest 4096 entries, and up to 2048 older ones that a project's
        requests have pushed out. Each node's log has that node's older entries, and refused
        requests. `token` names the caller's token, `user` is what it claimed in its `Ashlar-User`
        header, and `address` is the source of the request, or `cluster` for a volume that expired
        from the trash.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [audit]
      parameters: [{name: limit, in: query, description: Maximum number of entries; 100 if absent, schema: {type: integer, minimum: 1, maximum: 6144, default: 100}}]
      responses:
        '200': {description: Entries, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Audit'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/events:
    get:
      operationId: listEvents
      x-ashlar-handler: {call: monitoring.health.events}
      tags: [cluster]
      summary: When health conditions began and ended, oldest first; also available without a Raft leader.
      description: The cluster keeps 1024 events.
      x-ashlar-role: viewer
      x-ashlar-verbs: [events]
      responses:
        '200': {description: Events, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/ClusterEvent'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /metrics:
    get:
      operationId: showMetrics
      tags: [nodes]
      summary: Metrics in Prometheus' text format.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: []
      responses:
        '200': {description: Samples, content: {text/plain: {schema: {type: string}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/nodes:
    get:
      operationId: listNodes
      x-ashlar-handler: {call: cluster.status.nodes, numbered: id}
      tags: [nodes]
      summary: All nodes, ordered by id.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [node list]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Nodes, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Node'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}:
    parameters: [{$ref: '#/components/parameters/Node'}]
    get:
      operationId: showNode
      x-ashlar-handler: {call: cluster.status.node}
      tags: [nodes]
      summary: One node.
      x-ashlar-role: viewer
      x-ashlar-verbs: [node show, node maintenance begin, bench, device drain, device uncordon, device set, device replace]
      responses:
        '200': {description: The node, content: {application/json: {schema: {$ref: '#/components/schemas/Node'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
        - name: acceptDataLoss
          in: query
          description: Give up its fragments, even if they cannot be rebuilt.
          schema: {type: boolean}
      operationId: removeNode
      x-ashlar-handler: {call: cluster.nodes.remove}
      tags: [nodes]
      summary: Remove an empty, stopped node. A voter's vote moves to another node.
      description: >-
        Refused (`in_use`) while the node holds placement groups, owns volumes, or is running. Also
        refused if no node can take over its vote. Its directories must be emptied before it can
        rejoin.
      x-ashlar-audit: removed node {node}
      x-ashlar-role: admin
      x-ashlar-verbs: [node remove]
      responses:
        '204': {description: The node is removed}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}/state:
    parameters: [{$ref: '#/components/parameters/Node'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setNodeState
      x-ashlar-handler: {call: cluster.nodes.setState}
      tags: [nodes]
      summary: Cordon, drain or reactivate a node.
      description: >-
        `CORDONED`: nothing new is placed on the node. `DRAINING`: the same, and a job moves its
        replicas, primaries and volumes to other nodes. `ACTIVE` ends either state, and cancels the
        job.
      x-ashlar-audit: set node {node} to {state}
      x-ashlar-role: admin
      x-ashlar-verbs: [node cordon, node drain, node uncordon]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/NodeState'}}}}
      responses:
        '200': {description: The updated node, content: {application/json: {schema: {$ref: '#/components/schemas/Node'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/ok-to-stop:
    get:
      operationId: checkStop
      x-ashlar-handler: {call: stopChecks.check}
      tags: [nodes]
      summary: Whether nodes can be stopped together now.
      description: >-
        They can if a majority of the voters remains, every placement group with a replica on them
        keeps enough replicas in sync to accept writes, and every connected host keeps a path. Nodes
        that are down, stalled, without a leader or in maintenance count as stopped. The answer
        reserves nothing. A node without a leader answers 503.
      x-ashlar-role: viewer
      x-ashlar-verbs: [node ok-to-stop]
      parameters: [{name: nodes, in: query, required: true, description: 'Node ids, separated by commas', schema: {type: string}}]
      responses:
        '200': {description: The verdict, content: {application/json: {schema: {$ref: '#/components/schemas/StopCheck'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}/maintenance:
    parameters: [{$ref: '#/components/parameters/Node'}]
    get:
      operationId: showMaintenance
      x-ashlar-handler: {call: maintenance.show}
      tags: [nodes]
      summary: A node's maintenance, and what its end waits for.
      x-ashlar-role: viewer
      x-ashlar-verbs: [node maintenance end]
      responses:
        '200': {description: The status, content: {application/json: {schema: {$ref: '#/components/schemas/MaintenanceStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: beginMaintenance
      x-ashlar-handler: {call: maintenance.begin}
      tags: [nodes]
      summary: Check and reserve the stop of a node.
      description: >-
        Refused (`in_use`) unless the node is ok to stop, and (`exists`) if it is in maintenance
        already. The node then hands over its volumes, its primaries and the Raft leadership. Its
        replicas are not rebuilt, and the conditions that its stop explains are muted. The maintenance
        ends by itself when it expires, or when another failure leaves a placement group with one
        replica. Needs format version 6.
      x-ashlar-audit: set the maintenance of node {node}
      x-ashlar-role: admin
      x-ashlar-verbs: [node maintenance begin]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/BeginMaintenance'}}}}
      responses:
        '200': {description: The updated node, content: {application/json: {schema: {$ref: '#/components/schemas/Node'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
        - name: force
          in: query
          description: End it although the node is not back.
          schema: {type: boolean}
      operationId: endMaintenance
      x-ashlar-handler: {call: maintenance.end}
      tags: [nodes]
      summary: End a node's maintenance.
      description: >-
        Refused (`not_ready`) until `waitsFor` of its status is empty. It also succeeds if the
        maintenance has ended already.
      x-ashlar-audit: ended the maintenance of node {node}
      x-ashlar-role: admin
      x-ashlar-verbs: [node maintenance end]
      responses:
        '204': {description: The node is not in maintenance}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}/replace:
    parameters: [{$ref: '#/components/parameters/Node'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: replaceNode
      x-ashlar-handler: {call: cluster.nodes.replace}
      tags: [nodes]
      summary: Drain a node, and move its replicas and its vote to a replacement.
      description: >-
        The replacement takes over replica for replica, where the failure domains permit. Setting
        the node's state cancels the replacement.
      x-ashlar-audit: replaced node {node} with node {by}
      x-ashlar-role: admin
      x-ashlar-verbs: [node replace]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ReplaceNode'}}}}
      responses:
        '200': {description: The node being replaced, content: {application/json: {schema: {$ref: '#/components/schemas/Node'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}/settings:
    parameters: [{$ref: '#/components/parameters/Node'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setNode
      x-ashlar-handler: {call: cluster.nodes.set}
      tags: [nodes]
      summary: Set a node's weight or failure domain.
      description: >-
        `weight` is the node's share of the replicas, relative to other nodes' weights; 0, the
        initial value, means the capacity of its devices in GiB. An empty `failureDomain` means the
        one in the node's configuration. As few replicas as possible then move.
      x-ashlar-audit: changed node {node}
      x-ashlar-role: admin
      x-ashlar-verbs: [node set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/NodeSettings'}}}}
      responses:
        '200': {description: The updated node, content: {application/json: {schema: {$ref: '#/components/schemas/Node'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}/devices/{device}/state:
    parameters:
      - {$ref: '#/components/parameters/Node'}
      - {name: device, in: path, required: true, description: Id of a working device, schema: {type: string, format: uuid}}
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setDeviceState
      x-ashlar-handler: {call: cluster.devices.setState}
      tags: [nodes]
      summary: Start or end the drain of a device.
      description: >-
        `DRAINING`: the node moves the device's replicas to its other devices, and its weight no longer
        includes the device. The drain is complete when the device has 0 `replicas` and no `fragments`.
        `ACTIVE` ends it.
      x-ashlar-audit: set disk {device} of node {node} to {state}
      x-ashlar-role: admin
      x-ashlar-verbs: [device drain, device uncordon]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/DeviceState'}}}}
      responses:
        '200': {description: The new state, content: {application/json: {schema: {$ref: '#/components/schemas/DeviceState'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}/devices/{device}/settings:
    parameters:
      - {$ref: '#/components/parameters/Node'}
      - {name: device, in: path, required: true, description: Id of a working device, schema: {type: string, format: uuid}}
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setDevice
      x-ashlar-handler: {call: cluster.devices.set}
      tags: [nodes]
      summary: Set the class of a device.
      description: Replicas and fragments of pools that need another class leave it.
      x-ashlar-audit: set the class of disk {device} of node {node} to {deviceClass}
      x-ashlar-role: admin
      x-ashlar-verbs: [device set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/DeviceSettings'}}}}
      responses:
        '200': {description: The new settings, content: {application/json: {schema: {$ref: '#/components/schemas/DeviceSettings'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}/devices/{device}/replace:
    parameters:
      - {$ref: '#/components/parameters/Node'}
      - {name: device, in: path, required: true, description: Id of the failed device, schema: {type: string, format: uuid}}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: replaceDevice
      tags: [nodes]
      summary: Replace a failed device with a new one.
      description: >-
        The contents of its directory are moved to the subdirectory `aside-DEVICE`. Unless forced,
        this is refused if the device may hold data of which no other replica works. Payloads whose
        index is lost are deleted, unless that applies.
      x-ashlar-audit: replaced disk {device} of node {node}
      x-ashlar-role: admin
      x-ashlar-verbs: [device replace]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ReplaceDevice'}}}}
      responses:
        '204': {description: The device would be replaced (with dryRun)}
        '200': {description: Both devices, content: {application/json: {schema: {$ref: '#/components/schemas/DeviceReplaced'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/pools:
    get:
      operationId: listPools
      x-ashlar-handler: {call: cluster.pools.list, numbered: id}
      tags: [pools]
      summary: All pools.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [pool list]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Pools, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Pool'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: createPool
      x-ashlar-handler: {call: cluster.pools.create}
      tags: [pools]
      summary: Create a pool with its placement groups.
      description: >-
        Only `compression` can be changed later.
      x-ashlar-audit: created pool {name}
      x-ashlar-role: admin
      x-ashlar-verbs: [pool create]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreatePool'}}}}
      responses:
        '201': {description: The pool, content: {application/json: {schema: {$ref: '#/components/schemas/Pool'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/pools/{pool}:
    parameters: [{name: pool, in: path, required: true, description: Name of a pool, schema: {type: string}}]
    get:
      operationId: showPool
      x-ashlar-handler: {call: cluster.pools.show}
      tags: [pools]
      summary: One pool.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [pool show]
      responses:
        '200': {description: The pool, content: {application/json: {schema: {$ref: '#/components/schemas/Pool'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: deletePool
      x-ashlar-handler: {call: cluster.pools.delete}
      tags: [pools]
      summary: Delete a pool that has no volumes, including those in the trash.
      description: >-
        409 names the first volume in the pool. The last pool cannot be deleted.
      x-ashlar-audit: deleted pool {pool}
      x-ashlar-role: admin
      x-ashlar-verbs: [pool delete]
      responses:
        '204': {description: Deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/pools/{pool}/settings:
    parameters: [{name: pool, in: path, required: true, description: Name of a pool, schema: {type: string}}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: setPool
      x-ashlar-handler: {call: cluster.pools.set}
      tags: [pools]
      summary: Change a pool's compression, replicas, erasure code or number of placement groups.
      description: >-
        Absent settings are unchanged. Compression applies to future writes; encrypted volumes do not compress.
        Replicas are added or removed, and cold data is encoded or decoded, in the background. Groups are split
        automatically as the cluster grows, and cannot be merged.
      x-ashlar-audit: changed pool {pool}
      x-ashlar-role: admin
      x-ashlar-verbs: [pool set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/PoolSettings'}}}}
      responses:
        '200': {description: The updated pool, content: {application/json: {schema: {$ref: '#/components/schemas/Pool'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/pools/{pool}/qos:
    parameters: [{name: pool, in: path, required: true, description: Name of a pool, schema: {type: string}}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: limitPool
      x-ashlar-handler: {call: storage.qos.limitPool}
      tags: [pools]
      summary: Set QoS limits that all volumes of a pool share.
      x-ashlar-audit: set the QoS limits of pool {pool}
      x-ashlar-role: operator
      x-ashlar-verbs: [pool qos]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Qos'}}}}
      responses:
        '200': {description: The limits, content: {application/json: {schema: {$ref: '#/components/schemas/Qos'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: freePool
      x-ashlar-handler: {call: storage.qos.freePool}
      tags: [pools]
      summary: Remove a pool's QoS limits.
      x-ashlar-audit: removed the QoS limits of pool {pool}
      x-ashlar-role: operator
      x-ashlar-verbs: [pool qos]
      responses:
        '204': {description: The limits are removed}
        default: {$ref: '#/components/responses/Failure'}
  /v1/pools/{pool}/latency:
    parameters: [{name: pool, in: path, required: true, description: Name of a pool, schema: {type: string}}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setPoolLatency
      x-ashlar-handler: {call: storage.qos.setLatency}
      tags: [pools]
      summary: Set or remove a pool's latency target.
      description: >-
        Above it, volumes with deep queues are throttled by weight.
      x-ashlar-audit: set the latency target of pool {pool}
      x-ashlar-role: operator
      x-ashlar-verbs: [pool latency]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/LatencyTarget'}}}}
      responses:
        '200': {description: The target, content: {application/json: {schema: {$ref: '#/components/schemas/LatencyTarget'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/placement-groups:
    get:
      operationId: listPlacementGroups
      x-ashlar-handler: {call: cluster.status.groups, named: id}
      tags: [pools]
      summary: All placement groups with their members and health.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Placement groups, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Group'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/placement-groups/{group}/digest:
    parameters:
      - {name: group, in: path, required: true, description: 'POOL.INDEX, for example 1.0', schema: {type: string}}
      - {name: after, in: query, description: Page cursor; the value of next in the previous page, schema: {type: string}}
      - {name: limit, in: query, description: Maximum number of chunks per page, schema: {type: integer, minimum: 1, maximum: 4096, default: 4096}}
      - {name: blocks, in: query, description: 'Whether to count stored blocks, which takes about twice as long', schema: {type: boolean}}
    get:
      operationId: digestPlacementGroup
      x-ashlar-handler: {call: cluster.digests.digests}
      tags: [pools]
      summary: Digests of this node's replica of a group's chunks, for comparing replicas.
      description: >-
        Chunks that read as zeros are omitted. Intended for a group without writes in flight.
      x-ashlar-role: operator
      x-ashlar-verbs: []
      responses:
        '200': {description: A page of digests, content: {application/json: {schema: {$ref: '#/components/schemas/Digests'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/scrub:
    get:
      operationId: showScrubs
      x-ashlar-handler: {call: cluster.scrubs.state}
      tags: [jobs]
      summary: Scrub progress and findings, from the nodes that respond.
      description: >-
        Counters start when a node starts. `unrecoverable` lists volume ranges without an intact
        replica. `scrubbed` gives, for each group, the seconds since its last light and deep scrub
        ended, as far as its primary's process knows.
      x-ashlar-role: viewer
      x-ashlar-verbs: [scrub status]
      responses:
        '200': {description: Scrubs by node, content: {application/json: {schema: {$ref: '#/components/schemas/ScrubState'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/jobs:
    get:
      operationId: listJobs
      x-ashlar-handler: {call: cluster.jobs.list, numbered: id}
      tags: [jobs]
      summary: All open jobs, and recently ended ones.
      description: >-
        Jobs are part of the replicated state, so they survive any node's failure. The last 256
        ended jobs are kept.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [job list]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: 'Jobs, oldest first', content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Job'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: startJob
      x-ashlar-handler: {call: cluster.jobs.start}
      tags: [jobs]
      summary: Start a job.
      description: >-
        `REBUILD` is for a node that is down. `FLATTEN` gives a volume its own copy of all data that
        it shares with underlying snapshots. `MOVE_POOL` moves a volume to another pool; its total
        grows with each round of copying. Refused (`exists`) while an equivalent job is open.
        Rebuilds and rebalances also start automatically, according to the cluster's settings.
        `DRAIN` and `REBUILD` need the role admin, also to pause, resume or cancel them.
      x-ashlar-audit: started a {kind} job
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [rebalance, scrub start, node rebuild, volume flatten, volume move-pool]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/StartJob'}}}}
      responses:
        '201': {description: The job, content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/jobs/{job}:
    parameters: [{$ref: '#/components/parameters/Job'}]
    get:
      operationId: showJob
      x-ashlar-handler: {call: cluster.jobs.show}
      tags: [jobs]
      summary: One job.
      description: >-
        Progress is `done` of `total` `unit`s; the total may grow. Times are from the clocks of the
        nodes in `startedBy` and `endedBy`.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [job show]
      responses:
        '200': {description: The job, content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/jobs/{job}/pause:
    parameters: [{$ref: '#/components/parameters/Job'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: pauseJob
      x-ashlar-handler: {call: cluster.jobs.pause}
      tags: [jobs]
      summary: Pause a job, so that it starts no new work.
      description: >-
        Copies in progress complete, and a scrub stops at the next range. Refused (`stale`) if the
        job has ended.
      x-ashlar-audit: paused job {job}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [job pause]
      responses:
        '200': {description: The job, content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/jobs/{job}/resume:
    parameters: [{$ref: '#/components/parameters/Job'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: resumeJob
      x-ashlar-handler: {call: cluster.jobs.resume}
      tags: [jobs]
      summary: Resume a paused job.
      x-ashlar-audit: resumed job {job}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [job resume]
      responses:
        '200': {description: The job, content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/jobs/{job}/cancel:
    parameters: [{$ref: '#/components/parameters/Job'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: cancelJob
      x-ashlar-handler: {call: cluster.jobs.cancel}
      tags: [jobs]
      summary: Cancel a job; completed work is not undone.
      description: >-
        Cancelling a drain makes its node active again. A cancelled rebuild does not restart
        automatically for the same process of the node, nor a cancelled rebalance while nodes and
        pools are unchanged.
      x-ashlar-audit: cancelled job {job}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [job cancel]
      responses:
        '200': {description: The job, content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/settings:
    get:
      operationId: showSettings
      x-ashlar-handler: {call: cluster.settings.show}
      tags: [cluster]
      summary: Cluster-wide settings.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [cluster show, volume delete]
      responses:
        '200': {description: All settings, content: {application/json: {schema: {$ref: '#/components/schemas/Settings'}}}}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: changeSettings
      x-ashlar-handler: {call: cluster.settings.change}
      tags: [cluster]
      summary: Change the given settings, with immediate effect.
      description: >-
        By default `awaySeconds` is 600, `movesPerNode` 8, `rebalance` true, `trashSeconds` a week,
        and `explicitAlua` false. A node copies to others at `copyBytesPerSecondMin` (2 MiB) while
        it is busy with host I/O, and otherwise at up to `copyBytesPerSecondMax` (4 GiB).
      x-ashlar-audit: changed the cluster settings
      x-ashlar-role: admin
      x-ashlar-verbs: [cluster set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Settings'}}}}
      responses:
        '200': {description: All settings, content: {application/json: {schema: {$ref: '#/components/schemas/Settings'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/volumes:
    get:
      operationId: listVolumes
      x-ashlar-handler: {call: storage.volumes.list, numbered: id}
      tags: [volumes]
      summary: All volumes, except those in the trash.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [volume list]
      parameters: [{name: label, in: query, description: 'Filter by labels: KEY or KEY=VALUE, separated by commas', schema: {type: string}}, {$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Volumes, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Volume'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: createVolume
      x-ashlar-handler: {call: storage.volumes.createOrFind}
      tags: [volumes]
      summary: Create a volume.
      description: >-
        An encrypted volume needs a cluster key on all nodes.
      x-ashlar-audit: created volume {name}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume create, bench]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateVolume'}}}}
      responses:
        '200': {description: 'With existOk: the volume that existed', content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        '201': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    get:
      operationId: showVolume
      x-ashlar-handler: {call: storage.volumes.show}
      tags: [volumes]
      summary: One volume, with its placement on the nodes.
      description: >-
        `refused` counts from the start of the responding nodes. `reservations` is present if a host
        has ever registered.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [volume show, volume export, volume import, volume delete, bench, volume clone]
      responses:
        '200': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: resizeVolume
      tags: [volumes]
      summary: Grow a volume online or, on request, shrink it if it has no data beyond the new end.
      description: >-
        New space reads as zeros. Hosts get a unit attention (2A/09) on every path, and use the new
        size once they have rescanned all their paths. A smaller size is refused (`invalid`) unless
        `shrink` is set. The volume then shrinks if it has no data beyond the new end (otherwise
        `holds_data`, `too_much` to scan, or `written` meanwhile), or unconditionally with
        `discardData`. It keeps its size if the client closes its connection before the change is
        submitted (`client_gone`).
      x-ashlar-audit: resized volume {volume}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume resize]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ResizeVolume'}}}}
      responses:
        '200': {description: The updated volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {name: now, in: query, description: Bypass the trash, schema: {type: boolean}}, {name: defer, in: query, description: 'Delete it permanently even if it has snapshots or clones; they stay usable, and its name is free', schema: {type: boolean}}, {name: ifUnmapped, in: query, description: Fail with in_use if the volume has a mapping, schema: {type: boolean}}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: deleteVolume
      x-ashlar-handler: {call: storage.volumes.delete}
      tags: [volumes]
      summary: Move a volume to the trash, where no host sees it; with now, delete it immediately.
      description: >-
        Its mappings are removed, and its data is kept. If the trash is disabled, the volume is also
        deleted immediately. Refused while it has protected snapshots.
      x-ashlar-audit: deleted volume {volume}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume delete, bench]
      responses:
        '204': {description: Deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/settings:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setVolume
      x-ashlar-handler: {call: storage.durability.set}
      tags: [volumes]
      summary: Raise a volume's durability, online.
      description: >-
        From the response on, all acknowledged writes, past and future, are on stable storage. The
        volume cannot return to `replicated`, because hosts would not know that they must flush.
      x-ashlar-audit: changed volume {volume}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/VolumeSettings'}}}}
      responses:
        '200': {description: The updated volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/name:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: renameVolume
      x-ashlar-handler: {call: storage.volumes.rename}
      tags: [volumes]
      summary: Rename a volume; hosts are not affected.
      description: >-
        A move into or out of a project fails with `in_use` while the volume is mapped to a host or
        host group of another project than its new one.
      x-ashlar-audit: renamed volume {volume} to {name}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume rename]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/RenameVolume'}}}}
      responses:
        '200': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/labels:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    patch:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: labelVolume
      x-ashlar-handler: {call: storage.volumes.label}
      tags: [volumes]
      summary: Set and remove a volume's labels.
      description: >-
        A volume can have at most 32 labels.
      x-ashlar-audit: labelled volume {volume}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume label]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/LabelVolume'}}}}
      responses:
        '200': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/deleted-volumes:
    get:
      operationId: listDeletedVolumes
      x-ashlar-handler: {call: storage.trash.listDeleted, numbered: id}
      tags: [volumes]
      summary: Volumes that were deleted with defer, and that snapshots or clones still need.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [volume trash]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Deleted volumes, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/DeletedVolume'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/trash:
    get:
      operationId: listTrash
      x-ashlar-handler: {call: storage.trash.list, numbered: id}
      tags: [volumes]
      summary: Deleted volumes that can be restored.
      description: >-
        Deleting a volume frees its name, so several may have the same name here. Each keeps the
        retention time that was set when it was deleted; the Raft leader measures it independently
        of wall clocks.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [volume trash]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Volumes in the trash, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/TrashedVolume'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/trash/{volume}:
    parameters: [{$ref: '#/components/parameters/TrashedVolume'}]
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: purgeVolume
      x-ashlar-handler: {call: storage.trash.purge}
      tags: [volumes]
      summary: Permanently delete a volume in the trash.
      x-ashlar-audit: purged volume {volume} from the trash
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume purge]
      responses:
        '204': {description: Deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/trash/{volume}/restore:
    parameters: [{$ref: '#/components/parameters/TrashedVolume'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: restoreVolume
      x-ashlar-handler: {call: storage.trash.restore}
      tags: [volumes]
      summary: Restore a volume from the trash.
      description: >-
        Its mappings (to any host, to hosts or to groups) are restored with the same LUN, where that
        is free. `notes` names the others, with the reason. None is restored if there were more
        than 1024.
      x-ashlar-audit: restored volume {volume} from the trash
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume restore]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/RestoreVolume'}}}}
      responses:
        '200': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/reservations:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: clearReservations
      x-ashlar-handler: {call: storage.volumes.clearReservations}
      tags: [volumes]
      summary: Remove all registrations and the reservation, regardless of the holder.
      description: >-
        Registrants get a unit attention (2A/03).
      x-ashlar-audit: cleared the reservations of volume {volume}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume clear-reservations]
      responses:
        '204': {description: The reservations are cleared}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/write-protection:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: clearWriteProtection
      x-ashlar-handler: {call: storage.volumes.clearProtection}
      tags: [volumes]
      summary: Clear write protection that a host has set on a volume.
      description: >-
        The volume's `writeProtectedBy` names the initiator port that set it (SWP in the SCSI
        control mode page). All hosts get a unit attention (2A/01).
      x-ashlar-audit: cleared the write protection of volume {volume}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume clear-protection]
      responses:
        '204': {description: Hosts can write}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/any-host:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: mapVolumeToEveryHost
      x-ashlar-handler: {call: storage.hosts.mapToEvery}
      tags: [hosts]
      summary: Map a volume to every host, known or not.
      description: >-
        It must not be mapped to any individual host.
      x-ashlar-audit: mapped volume {volume} to any host
      x-ashlar-role: operator
      x-ashlar-verbs: [volume map]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/MapVolume'}}}}
      responses:
        '200': {description: The mapping, content: {application/json: {schema: {$ref: '#/components/schemas/GroupMapping'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: unmapVolumeFromEveryHost
      x-ashlar-handler: {call: storage.hosts.unmapFromEvery}
      tags: [hosts]
      summary: Remove a volume's any-host mapping, so that it can be mapped to individual hosts.
      x-ashlar-audit: unmapped volume {volume} from any host
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume unmap]
      responses:
        '204': {description: No host sees the volume}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/move:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      operationId: moveVolume
      x-ashlar-handler: {call: storage.owners.move}
      tags: [volumes]
      summary: Move a volume's ownership to another node, without I/O errors for hosts.
      description: >-
        Responds when the new owner serves I/O. A failed move has status 409 and one of these codes:
        `already_owner`, `move_in_progress`, `not_active` (cordoned), `node_silent`, `not_ready`,
        `not_drained`, `rejected`, `given_up`, `overtaken`. In every case the volume still has an
        owner that serves it.
      x-ashlar-audit: moved volume {volume} to node {node}
      x-ashlar-role: operator
      x-ashlar-verbs: [volume move]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/MoveVolume'}}}}
      responses:
        '200': {description: The new owner serves I/O, content: {application/json: {schema: {$ref: '#/components/schemas/Moved'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/space:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    get:
      operationId: showUsedSpace
      x-ashlar-handler: {call: storage.contents.usedSpace}
      tags: [volumes]
      summary: >-
        Allocated space in one range of a volume. Counts one replica, and includes data shared with
        snapshots and clones. No data is read.
      description: >-
        It scans the index, whereas `/v1/usage` does not.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [volume show]
      parameters: [{name: offset, in: query, description: 'Start offset in bytes: 0, then the value of next', schema: {type: integer, format: int64, minimum: 0}}]
      responses:
        '200': {description: One range, content: {application/json: {schema: {$ref: '#/components/schemas/SpacePart'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/fence-proof:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    get:
      operationId: showFenceProof
      x-ashlar-handler: {call: storage.owners.proof}
      tags: [volumes]
      summary: A volume's fence certificates, as far as nodes still have them.
      description: >-
        `ownerChanges` have a `cause` (`REQUESTED`, `IMPLICIT`, `FAILOVER`, `GIVEN_UP`), the
        processes involved, what was drained and held, the time of each step in milliseconds after
        `began`, and the placement groups' `confirmations`; `ingressSwitches` are hosts' path
        switches. A node keeps the last 16 of each kind per volume, and 1024 in total, in memory;
        its log keeps them longer. The former owner's steps appear late by one message delay.
      x-ashlar-role: viewer
      x-ashlar-verbs: [volume fence-proof]
      responses:
        '200': {description: 'Certificates, oldest first', content: {application/json: {schema: {$ref: '#/components/schemas/FenceProof'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/volumes/{id}/fence-proof:
    parameters: [{name: id, in: path, required: true, description: Id of a volume, schema: {type: integer, format: int64}}]
    get:
      operationId: showLocalFenceProof
      x-ashlar-handler: {call: storage.owners.localProof}
      tags: [volumes]
      summary: This node's own fence certificates. For use by other nodes.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      responses:
        '200': {description: 'Certificates, oldest first', content: {application/json: {schema: {$ref: '#/components/schemas/FenceProof'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/qos:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: limitVolume
      x-ashlar-handler: {call: storage.qos.limitVolume}
      tags: [volumes]
      summary: Set a volume's QoS limits.
      description: >-
        Omitted values are unlimited. The limits take effect immediately.
      x-ashlar-audit: set the QoS limits of volume {volume}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume qos]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Qos'}}}}
      responses:
        '200': {description: The limits, content: {application/json: {schema: {$ref: '#/components/schemas/Qos'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: freeVolume
      x-ashlar-handler: {call: storage.qos.freeVolume}
      tags: [volumes]
      summary: Remove a volume's QoS limits.
      x-ashlar-audit: removed the QoS limits of volume {volume}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume qos]
      responses:
        '204': {description: The limits are removed}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/priority:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: prioritizeVolume
      x-ashlar-handler: {call: storage.qos.prioritize}
      tags: [volumes]
      summary: Set a volume's weight and reserved rate.
      description: >-
        Omitted values are the defaults. Any other value gives the pool a latency target, if it has none.
      x-ashlar-audit: set the priority of volume {volume}
      x-ashlar-role: operator
      x-ashlar-verbs: [volume priority]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Priority'}}}}
      responses:
        '200': {description: The priority, content: {application/json: {schema: {$ref: '#/components/schemas/Priority'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/statistics:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    get:
      parameters: [{$ref: '#/components/parameters/Seconds'}]
      operationId: showStatistics
      x-ashlar-handler: {call: monitoring.statistics.volume}
      tags: [volumes]
      summary: Current I/O statistics of a volume.
      description: >-
        Responds at the end of the measurement interval. `others` are flushes, trims and reservation
        changes. A command counts once, regardless of its length; refused commands do not count.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [bench]
      responses:
        '200': {description: Statistics for the requested interval, content: {application/json: {schema: {$ref: '#/components/schemas/VolumeActivity'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/statistics:
    get:
      parameters: [{$ref: '#/components/parameters/Seconds'}]
      operationId: listStatistics
      x-ashlar-handler: {call: monitoring.statistics.all}
      tags: [volumes]
      summary: Current I/O statistics of all volumes, and of the nodes as their owners.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [top]
      responses:
        '200': {description: Statistics for the requested interval, content: {application/json: {schema: {$ref: '#/components/schemas/Activity'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/slowest:
    get:
      parameters:
        - {name: seconds, in: query, description: 'How far to look back; default 60', schema: {type: integer, minimum: 1, maximum: 900, default: 60}}
        - {name: rows, in: query, description: 'How many commands; default 20', schema: {type: integer, minimum: 1, maximum: 500, default: 20}}
      operationId: listSlowestCommands
      x-ashlar-handler: {call: monitoring.slowest.slowest}
      tags: [volumes]
      summary: The slowest recent commands of hosts, with their latency by stage.
      x-ashlar-role: viewer
      x-ashlar-verbs: [top]
      responses:
        '200': {description: The slowest first, content: {application/json: {schema: {$ref: '#/components/schemas/SlowCommands'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/quorum:
    get:
      operationId: showLocalQuorum
      x-ashlar-handler: {call: monitoring.notifier.quorumReport}
      tags: [cluster]
      summary: When this node last had no leader, and which channels were told. For use by other nodes.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      responses:
        '200': {description: The report, content: {application/json: {schema: {$ref: '#/components/schemas/QuorumReport'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/slowest:
    get:
      operationId: showLocalSlowestCommands
      x-ashlar-handler: {call: monitoring.slowest.local}
      tags: [volumes]
      summary: This node's slowest recent steps of commands. For use by other nodes.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      responses:
        '200': {description: The steps, content: {application/json: {schema: {$ref: '#/components/schemas/SlowSteps'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/history:
    get:
      parameters: [{$ref: '#/components/parameters/HistoryStep'}, {$ref: '#/components/parameters/HistorySteps'}, {$ref: '#/components/parameters/HistorySkip'}]
      operationId: showHistory
      x-ashlar-handler: {call: monitoring.history.cluster}
      tags: [cluster]
      summary: Past I/O of all volumes.
      description: >-
        The cluster keeps a day by the minute, and a year by the hour. A step of which nothing is
        known has no point. Works without a quorum.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      responses:
        '200': {description: The history, content: {application/json: {schema: {$ref: '#/components/schemas/IoHistory'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/pools/{pool}/history:
    parameters: [{name: pool, in: path, required: true, description: Name of a pool, schema: {type: string}}]
    get:
      parameters: [{$ref: '#/components/parameters/HistoryStep'}, {$ref: '#/components/parameters/HistorySteps'}, {$ref: '#/components/parameters/HistorySkip'}]
      operationId: showPoolHistory
      x-ashlar-handler: {call: monitoring.history.pool}
      tags: [pools]
      summary: Past I/O of the volumes that were in a pool.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      responses:
        '200': {description: The history, content: {application/json: {schema: {$ref: '#/components/schemas/IoHistory'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/history:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    get:
      parameters: [{$ref: '#/components/parameters/HistoryStep'}, {$ref: '#/components/parameters/HistorySteps'}, {$ref: '#/components/parameters/HistorySkip'}]
      operationId: showVolumeHistory
      x-ashlar-handler: {call: monitoring.history.volume}
      tags: [volumes]
      summary: Past I/O of a volume.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: []
      responses:
        '200': {description: The history, content: {application/json: {schema: {$ref: '#/components/schemas/IoHistory'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/capacity/history:
    get:
      parameters: [{$ref: '#/components/parameters/HistoryStep'}, {$ref: '#/components/parameters/HistorySteps'}, {$ref: '#/components/parameters/HistorySkip'}]
      operationId: showCapacityHistory
      x-ashlar-handler: {call: monitoring.history.capacity}
      tags: [cluster]
      summary: Past raw capacity and usage.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      responses:
        '200': {description: The history, content: {application/json: {schema: {$ref: '#/components/schemas/CapacityHistory'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/history:
    get:
      parameters:
        - {name: kind, in: query, required: true, description: What the series measures, schema: {type: string, enum: [CAPACITY, CLUSTER, POOL, VOLUME]}}
        - {name: id, in: query, description: Id of the pool or volume, schema: {type: integer, format: int64}}
        - {name: from, in: query, description: 'Start of the first step, in seconds since 1970', schema: {type: integer, format: int64}}
        - {$ref: '#/components/parameters/HistoryStep'}
        - {$ref: '#/components/parameters/HistorySteps'}
      operationId: showLocalHistory
      x-ashlar-handler: {call: monitoring.history.local}
      tags: [cluster]
      summary: What this node has recorded of one series. For use by other nodes.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      responses:
        '200': {description: The sums of each step, content: {application/json: {schema: {$ref: '#/components/schemas/LocalHistory'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/protection:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    get:
      operationId: showProtection
      x-ashlar-handler: {call: backup.protection.of}
      tags: [volumes]
      summary: A volume's newest snapshot, backups and mirror point.
      description: >-
        A project's token gets no names of policies, repositories or peers.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: []
      responses:
        '200': {description: The protection, content: {application/json: {schema: {$ref: '#/components/schemas/Protection'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/statistics:
    get:
      parameters: [{name: brief, in: query, description: 'Count all commands in bucket 0, and leave out stages and unused volumes', schema: {type: boolean}}]
      operationId: showLocalStatistics
      x-ashlar-handler: {call: monitoring.statistics.local}
      tags: [volumes]
      summary: This process's I/O counters as an owner. For use by other nodes.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      responses:
        '200': {description: Counters since the process started, content: {application/json: {schema: {$ref: '#/components/schemas/OwnerCounts'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/snapshots:
    get:
      operationId: listSnapshots
      tags: [snapshots]
      summary: Snapshots of all volumes, oldest first for each volume.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot list, volume import]
      parameters: [{name: volume, in: query, description: Only this volume's snapshots, schema: {type: string}}, {name: label, in: query, description: 'Filter by labels: KEY or KEY=VALUE, separated by commas', schema: {type: string}}, {name: name, in: query, description: Only snapshots of this name, schema: {type: string}}, {name: id, in: query, description: Only snapshots with this id, schema: {type: string}}, {$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Snapshots, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Snapshot'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: createSnapshot
      x-ashlar-handler: {call: storage.snapshots.createOrFind}
      tags: [snapshots]
      summary: Take snapshots of one or more volumes, at a single point in time.
      description: >-
        If the snapshots contain a write, they contain every write to any of the volumes that was
        acknowledged before it was sent. Hosts see a short pause and no error. After
        `unknown_outcome`, check whether the snapshots exist.
      x-ashlar-audit: took snapshot {name} of {volumes}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot create, volume export]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateSnapshot'}}}}
      responses:
        '200': {description: 'With existOk: the snapshots that existed', content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Snapshot'}}}}}
        '201': {description: One snapshot per volume, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Snapshot'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/schedules:
    get:
      operationId: listSchedules
      x-ashlar-handler: {call: storage.schedules.list, named: name}
      tags: [snapshots]
      summary: Snapshot schedules.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot schedule list]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Schedules, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Schedule'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/schedules/{schedule}:
    parameters: [{name: schedule, in: path, required: true, description: Name of the schedule, schema: {type: string}}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: setSchedule
      x-ashlar-handler: {call: storage.schedules.set}
      tags: [snapshots]
      summary: Create or change a schedule.
      description: >-
        Snapshots are named by their time in UTC, for example `hourly-20261217-1000`. Each volume
        keeps the newest `keep` of them; snapshots that are renamed or protected, or have clones,
        are not deleted. After a period without a leader, only the most recent missed snapshot is
        taken. With `dryRun` and `reduceProtection`, `surplus` shows how many a smaller `keep` would
        delete.
      x-ashlar-audit: set snapshot schedule {schedule}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot schedule set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/SetSchedule'}}}}
      responses:
        '200': {description: The schedule, content: {application/json: {schema: {$ref: '#/components/schemas/Schedule'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: deleteSchedule
      x-ashlar-handler: {call: storage.schedules.delete}
      tags: [snapshots]
      summary: Delete a schedule; its snapshots are kept.
      x-ashlar-audit: deleted snapshot schedule {schedule}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot schedule delete]
      responses:
        '204': {description: Deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/backup-repositories:
    get:
      operationId: listBackupRepositories
      x-ashlar-handler: {call: backup.repositories.list, named: name}
      tags: [backups]
      summary: Backup repositories.
      x-ashlar-role: viewer
      x-ashlar-verbs: [backup repository list]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Repositories, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/BackupRepository'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/backup-repositories/{repository}:
    parameters: [{name: repository, in: path, required: true, description: Name of the repository, schema: {type: string}}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: setBackupRepository
      x-ashlar-handler: {call: backup.repositories.set}
      tags: [backups]
      summary: Add a repository, or change its address or credentials.
      description: >-
        For a new name, or with `create`, the repository is created if its location has none;
        otherwise the key must match. Its secrets are encrypted with the cluster key, and never returned.
      x-ashlar-audit: set backup repository {repository}
      x-ashlar-role: admin
      x-ashlar-verbs: [backup repository add]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/SetBackupRepository'}}}}
      responses:
        '200': {description: The repository, content: {application/json: {schema: {$ref: '#/components/schemas/BackupRepository'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: removeBackupRepository
      x-ashlar-handler: {call: backup.repositories.delete}
      tags: [backups]
      summary: Remove a repository that is not in use; its backups are kept.
      x-ashlar-audit: removed backup repository {repository}
      x-ashlar-role: admin
      x-ashlar-verbs: [backup repository delete]
      responses:
        '204': {description: Deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/backup-repositories/{repository}/backups:
    parameters: [{name: repository, in: path, required: true, description: Name of the repository, schema: {type: string}}]
    get:
      operationId: listVolumeBackups
      x-ashlar-handler: {call: backup.backups.backups}
      tags: [backups]
      summary: The retained backups in a repository, oldest first.
      description: It leaves out unreadable series, which the list of series names.
      x-ashlar-role: viewer
      x-ashlar-verbs: [backup list]
      responses:
        '200': {description: Backups, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/VolumeBackup'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/backup-repositories/{repository}/backups/{backup}:
    parameters:
      - {name: repository, in: path, required: true, description: Name of the repository, schema: {type: string}}
      - {name: backup, in: path, required: true, description: Id of the backup, schema: {type: string}}
    delete:
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/DryRun'
        - {name: force, in: query, description: 'Even if a restore from it began within the last week', schema: {type: boolean}}
      operationId: deleteVolumeBackup
      x-ashlar-handler: {call: backup.backups.deleteBackup}
      tags: [backups]
      summary: Delete a backup, and free its space.
      description: >-
        The newest backup of a series can be deleted only with the series.
      x-ashlar-audit: deleted backup {backup} in {repository}
      x-ashlar-role: admin
      x-ashlar-verbs: [backup delete]
      responses:
        '200': {description: The result, content: {application/json: {schema: {$ref: '#/components/schemas/BackupCleanup'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/backup-repositories/{repository}/series:
    parameters: [{name: repository, in: path, required: true, description: Name of the repository, schema: {type: string}}]
    get:
      operationId: listBackupSeries
      x-ashlar-handler: {call: backup.backups.series}
      tags: [backups]
      summary: The series in a repository, with their backups or why they are unreadable.
      x-ashlar-role: viewer
      x-ashlar-verbs: [backup list]
      responses:
        '200': {description: Series, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/BackupSeries'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/backup-repositories/{repository}/series/{series}:
    parameters:
      - {name: repository, in: path, required: true, description: Name of the repository, schema: {type: string}}
      - {name: series, in: path, required: true, description: 'Id of the series, or its first eight digits', schema: {type: string}}
    delete:
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/DryRun'
        - {name: force, in: query, description: 'Even if a restore from it began within the last week', schema: {type: boolean}}
      operationId: deleteBackupSeries
      x-ashlar-handler: {call: backup.backups.deleteSeries}
      tags: [backups]
      summary: Delete all backups of a series.
      description: >-
        It is refused while one of this cluster's policies writes the series.
      x-ashlar-audit: deleted backup series {series} in {repository}
      x-ashlar-role: admin
      x-ashlar-verbs: [backup delete]
      responses:
        '200': {description: The result, content: {application/json: {schema: {$ref: '#/components/schemas/BackupCleanup'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/backup-repositories/{repository}/prune:
    parameters: [{name: repository, in: path, required: true, description: Name of the repository, schema: {type: string}}]
    post:
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/DryRun'
      operationId: pruneBackupRepository
      x-ashlar-handler: {call: backup.backups.prune}
      tags: [backups]
      summary: Free space in a repository now.
      description: >-
        Applies the retention of this cluster's policies without its day of grace, and deletes the
        objects that no backup needs.
      x-ashlar-audit: pruned backup repository {repository}
      x-ashlar-role: operator
      x-ashlar-verbs: [backup prune]
      responses:
        '200': {description: The result, content: {application/json: {schema: {$ref: '#/components/schemas/BackupCleanup'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/backup-repositories/{repository}/check:
    parameters: [{name: repository, in: path, required: true, description: Name of the repository, schema: {type: string}}]
    get:
      operationId: checkBackupRepository
      x-ashlar-handler: {call: backup.repositories.checkAll}
      tags: [backups]
      summary: Let every node open a repository, and write and delete an object.
      x-ashlar-role: operator
      x-ashlar-verbs: [backup repository add, backup repository check]
      responses:
        '200': {description: One result per node, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/RepositoryCheck'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/backup-repositories/{repository}/check:
    parameters: [{name: repository, in: path, required: true, description: Name of the repository, schema: {type: string}}]
    get:
      operationId: checkLocalBackupRepository
      x-ashlar-handler: {call: backup.repositories.check}
      tags: [backups]
      summary: The check of a repository by this node. For use by other nodes.
      x-ashlar-role: operator
      x-ashlar-verbs: []
      responses:
        '200': {description: The result, content: {application/json: {schema: {$ref: '#/components/schemas/RepositoryCheck'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/backup-policies:
    get:
      operationId: listBackupPolicies
      x-ashlar-handler: {call: backup.policies.list, named: name}
      tags: [backups]
      summary: Backup policies and their progress.
      x-ashlar-role: viewer
      x-ashlar-verbs: [backup status]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Policies, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/BackupPolicy'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/backup-policies/{policy}:
    parameters: [{name: policy, in: path, required: true, description: Name of the policy, schema: {type: string}}]
    get:
      operationId: showBackupPolicy
      x-ashlar-handler: {call: backup.policies.show}
      tags: [backups]
      summary: One policy and its progress.
      x-ashlar-role: viewer
      x-ashlar-verbs: [backup status, backup run, backup verify, backup policy set]
      responses:
        '200': {description: The policy, content: {application/json: {schema: {$ref: '#/components/schemas/BackupPolicy'}}}}
        default: {$ref: '#/components/responses/Failure'}
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: setBackupPolicy
      x-ashlar-handler: {call: backup.policies.set}
      tags: [backups]
      summary: Create or change a policy.
      description: >-
        A new policy, or one with another repository, begins a series with a full backup at once.
        Retention applies after each successful backup.
      x-ashlar-audit: set backup policy {policy}
      x-ashlar-role: operator
      x-ashlar-verbs: [backup policy set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/SetBackupPolicy'}}}}
      responses:
        '200': {description: The policy, content: {application/json: {schema: {$ref: '#/components/schemas/BackupPolicy'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: deleteBackupPolicy
      x-ashlar-handler: {call: backup.policies.delete}
      tags: [backups]
      summary: Delete a policy; its backups are kept.
      x-ashlar-audit: deleted backup policy {policy}
      x-ashlar-role: operator
      x-ashlar-verbs: [backup policy delete]
      responses:
        '204': {description: Deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/backup-policies/{policy}/run:
    parameters: [{name: policy, in: path, required: true, description: Name of the policy, schema: {type: string}}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: runBackup
      x-ashlar-handler: {call: backup.policies.run}
      tags: [backups]
      summary: Request a backup.
      description: >-
        It is complete when `isRequested` is false, and `task` is absent or a verification. A failed
        task is retried at once.
      x-ashlar-audit: requested a backup by policy {policy}
      x-ashlar-role: operator
      x-ashlar-verbs: [backup run]
      responses:
        '200': {description: The policy, content: {application/json: {schema: {$ref: '#/components/schemas/BackupPolicy'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/backup-policies/{policy}/verify:
    parameters: [{name: policy, in: path, required: true, description: Name of the policy, schema: {type: string}}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: verifyBackups
      x-ashlar-handler: {call: backup.policies.verify}
      tags: [backups]
      summary: Request a verification of all of a policy's backups.
      description: >-
        It is complete when `isVerifying` is false; `damaged` then has the result.
      x-ashlar-audit: requested a verification of policy {policy}
      x-ashlar-role: operator
      x-ashlar-verbs: [backup verify]
      responses:
        '200': {description: The policy, content: {application/json: {schema: {$ref: '#/components/schemas/BackupPolicy'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/restores:
    get:
      operationId: listRestores
      x-ashlar-handler: {call: backup.restores.list, named: volume}
      tags: [backups]
      summary: The volumes that are being filled from a backup or an NBD export.
      x-ashlar-role: viewer
      x-ashlar-verbs: [backup status]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Volumes, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Fill'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: restoreBackup
      x-ashlar-handler: {call: backup.restores.restore}
      tags: [backups]
      summary: Create volumes from a backup.
      description: >-
        They can be used at once, and a job of kind FLATTEN fills each. Until it ends, snapshots,
        clones, shrinking, formatting and pool moves are refused.
      x-ashlar-audit: restored backup {backup} from {repository}
      x-ashlar-role: operator
      x-ashlar-verbs: [backup restore]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/RestoreBackup'}}}}
      responses:
        '201': {description: The new volumes, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Fill'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/live-imports:
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: importLive
      x-ashlar-handler: {call: backup.restores.importLive}
      tags: [backups]
      summary: Create a volume from a read-only NBD export, like a restore.
      x-ashlar-audit: began a live import of volume {name}
      x-ashlar-role: admin
      x-ashlar-verbs: [volume live-import]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/LiveImport'}}}}
      responses:
        '201': {description: The new volume, content: {application/json: {schema: {$ref: '#/components/schemas/Fill'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    get:
      operationId: showSnapshot
      x-ashlar-handler: {call: storage.snapshots.show}
      tags: [snapshots]
      summary: One snapshot.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot show, volume export]
      responses:
        '200': {description: The snapshot, content: {application/json: {schema: {$ref: '#/components/schemas/Snapshot'}}}}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: changeSnapshot
      x-ashlar-handler: {call: storage.snapshots.change}
      tags: [snapshots]
      summary: Rename, protect or unprotect a snapshot.
      x-ashlar-audit: changed snapshot {volume}@{snapshot}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot rename, snapshot protect, snapshot unprotect]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ChangeSnapshot'}}}}
      responses:
        '200': {description: The snapshot, content: {application/json: {schema: {$ref: '#/components/schemas/Snapshot'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {name: defer, in: query, description: Delete it even if it has clones; they keep their data, schema: {type: boolean}}]
      operationId: deleteSnapshot
      x-ashlar-handler: {call: storage.snapshots.delete}
      tags: [snapshots]
      summary: Delete a snapshot.
      description: >-
        Refused (`in_use`) if it is protected or, without `defer`, if a clone depends on it. Its
        space is reclaimed in the background.
      x-ashlar-audit: deleted snapshot {volume}@{snapshot}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot delete, volume export]
      responses:
        '204': {description: Deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}/extents:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    get:
      operationId: listExtents
      x-ashlar-handler: {call: storage.contents.extents}
      tags: [snapshots]
      summary: >-
        The extents in which a snapshot may differ from another, or its allocated extents. No data
        is read, so the result may include unchanged extents, but never omits a changed one.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot diff, volume export]
      parameters:
        - {name: from, in: query, description: 'The base to compare with: a snapshot of the volume, or VOLUME@SNAPSHOT of a volume that shares data with it. All allocated extents if absent', schema: {type: string}}
        - {name: offset, in: query, description: 'Start offset in bytes: 0, then the value of next', schema: {type: integer, format: int64, minimum: 0}}
        - {name: limit, in: query, description: Maximum number of extents per page, schema: {type: integer, minimum: 1, maximum: 10000, default: 10000}}
      responses:
        '200': {description: A page of extents; it may be empty without being the last, content: {application/json: {schema: {$ref: '#/components/schemas/Extents'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}/space:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    get:
      operationId: showOwnSpace
      x-ashlar-handler: {call: storage.contents.ownSpace}
      tags: [snapshots]
      summary: >-
        Space that is unique to this snapshot, in one range of the volume: the most that deleting it
        frees. No data is read.
      description: >-
        It scans the index, whereas `/v1/usage` does not.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot show]
      parameters: [{name: offset, in: query, description: 'Start offset in bytes: 0, then the value of next', schema: {type: integer, format: int64, minimum: 0}}]
      responses:
        '200': {description: One range, content: {application/json: {schema: {$ref: '#/components/schemas/SpacePart'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}/data:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    get:
      operationId: readSnapshot
      x-ashlar-handler: {direct: true}
      tags: [snapshots]
      summary: Read a range of a snapshot's data. The range is truncated at the end of the volume.
      description: >-
        A node writes one audit entry for the reads with the same caller, snapshot and `export`, and
        another after a pause of 10 minutes.
      x-ashlar-audit: exported snapshot {volume}@{snapshot}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume export]
      parameters:
        - {name: offset, in: query, description: 'In bytes, a multiple of 4096; 0 if absent', schema: {type: integer, format: int64, minimum: 0}}
        - {name: length, in: query, description: 'In bytes, a multiple of 4096; the maximum if absent', schema: {type: integer, minimum: 4096, maximum: 1048576}}
        - {name: export, in: query, description: Identifies the export in the audit log; use a random UUID, schema: {type: string, maxLength: 64}}
      responses:
        '200':
          description: The data
          headers:
            Ashlar-Crc32c: {description: 'CRC-32C of the data, derived from the checksums computed when it entered the cluster: eight hexadecimal digits', schema: {type: string}}
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        '204': {description: The range reads as zeros}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}/labels:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    patch:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: labelSnapshot
      x-ashlar-handler: {call: storage.snapshots.label}
      tags: [snapshots]
      summary: Set and remove labels of a snapshot.
      x-ashlar-audit: labelled snapshot {volume}@{snapshot}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot label]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/LabelVolume'}}}}
      responses:
        '200': {description: The snapshot, content: {application/json: {schema: {$ref: '#/components/schemas/Snapshot'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}/lock:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: lockSnapshot
      x-ashlar-handler: {call: storage.snapshots.lock}
      tags: [snapshots]
      summary: Lock a snapshot, or extend its lock.
      description: >-
        Until the lock ends, requests that would remove the snapshot or lower its redundancy fail with
        `locked`.
      x-ashlar-audit: locked snapshot {volume}@{snapshot}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot lock]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/LockSnapshot'}}}}
      responses:
        '200': {description: The snapshot, content: {application/json: {schema: {$ref: '#/components/schemas/Snapshot'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/clone:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: cloneVolumeDirectly
      x-ashlar-handler: {call: storage.clones.clone}
      tags: [snapshots]
      summary: Create a volume as a clone of a volume as it is now.
      description: >-
        The clone is crash-consistent, and no snapshot is left. The source's hosts see a short pause.
      x-ashlar-audit: cloned volume {volume} as {name}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume clone]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CloneVolume'}}}}
      responses:
        '200': {description: 'With existOk: the volume that existed', content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        '201': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}/rollback:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: rollBack
      x-ashlar-handler: {call: storage.snapshots.rollBack}
      tags: [snapshots]
      summary: Roll a volume back to a snapshot; its previous contents are kept in a new snapshot, or discarded.
      description: >-
        Hosts are not notified: unmount the volume first.
      x-ashlar-audit: rolled volume {volume} back to {snapshot}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [snapshot rollback]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/RollBack'}}}}
      responses:
        '200': {description: 'The snapshot with the previous contents; with discard, the one that was rolled back to', content: {application/json: {schema: {$ref: '#/components/schemas/Snapshot'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/rewind:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: rewind
      x-ashlar-handler: {call: storage.snapshots.rewind}
      tags: [snapshots]
      summary: >-
        Roll a volume back to its newest snapshot at or before a time; its previous contents are
        kept in a new snapshot.
      description: >-
        After a rollback, the newest snapshot is the one that the volume was rolled back to, not the
        one with its previous contents. Refused (`cannot_tell`, 409) if that is unknown, for example
        after a host has formatted the volume; then choose a snapshot explicitly.
      x-ashlar-audit: rewound volume {volume} to {to}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume rewind]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Rewind'}}}}
      responses:
        '200': {description: The snapshot that was restored, content: {application/json: {schema: {$ref: '#/components/schemas/Rewound'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}/clone:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: cloneVolume
      x-ashlar-handler: {call: storage.clones.clone}
      tags: [snapshots]
      summary: Create a volume as a clone of a snapshot.
      x-ashlar-audit: cloned {volume}@{snapshot} as {name}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume clone]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CloneVolume'}}}}
      responses:
        '200': {description: 'With existOk: the volume that existed', content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        '201': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/volumes/{volume}/import:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: beginImport
      x-ashlar-handler: {call: storage.imports.begin}
      tags: [snapshots]
      summary: >-
        Begin importing a stream into a new or existing volume. No host can use the volume until the
        import ends. Repeat the request with resume until the import is ready.
      description: >-
        docs/export-format.md describes the stream.
      x-ashlar-audit: began an import into volume {volume}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume import]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/BeginImport'}}}}
      responses:
        '200': {description: The position to start from, content: {application/json: {schema: {$ref: '#/components/schemas/Import'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: cancelImport
      x-ashlar-handler: {call: storage.imports.cancel}
      tags: [snapshots]
      summary: >-
        Cancel an import. The volume reverts to its previous contents, or is deleted if it was
        created for the import.
      x-ashlar-audit: cancelled the import into volume {volume}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume import]
      responses:
        '204': {description: The import is undone}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/import/data:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      operationId: writeImport
      x-ashlar-handler: {direct: true}
      tags: [snapshots]
      summary: Write an extent of the stream, or zeros if there is no body. Safe to retry.
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume import]
      parameters:
        - {name: stream, in: query, required: true, description: Id of the stream, schema: {type: string, format: uuid}}
        - {name: offset, in: query, description: Offset in the volume; 0 if absent, schema: {type: integer, format: int64, minimum: 0}}
        - {name: length, in: query, description: Length of the zeros, schema: {type: integer, format: int64, minimum: 0}}
        - {name: checksum, in: query, description: 'CRC-32C of the body, eight hexadecimal digits', schema: {type: string}}
      requestBody: {required: false, content: {application/octet-stream: {schema: {type: string, format: binary, maxLength: 1048576}}}}
      responses:
        '204': {description: The data is on stable storage}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/import/position:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      operationId: noteImport
      x-ashlar-handler: {direct: true}
      tags: [snapshots]
      summary: >-
        Record the position up to which the stream is written, so that the import can be resumed.
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume import]
      parameters:
        - {name: stream, in: query, required: true, description: Id of the stream, schema: {type: string, format: uuid}}
        - {name: position, in: query, required: true, description: Offset in the volume, schema: {type: integer, format: int64, minimum: 0}}
      responses:
        '204': {description: The position is recorded}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/import/finish:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: finishImport
      x-ashlar-handler: {call: storage.imports.finish}
      tags: [snapshots]
      summary: Finish an import whose stream was complete and valid. Its data becomes visible.
      description: >-
        Takes a snapshot if `snapshot` and `id` are given.
      x-ashlar-audit: finished the import into volume {volume}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume import]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/FinishImport'}}}}
      responses:
        '200': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/hosts:
    get:
      operationId: listHosts
      x-ashlar-handler: {call: storage.hosts.list, named: name}
      tags: [hosts]
      summary: All hosts and their mappings.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [host list, volume show]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Hosts, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Host'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: createHost
      x-ashlar-handler: {call: storage.hosts.create}
      tags: [hosts]
      summary: Create a host.
      x-ashlar-audit: added host {name}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host create, bench]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateHost'}}}}
      responses:
        '201': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/hosts/{host}:
    parameters: [{$ref: '#/components/parameters/Host'}]
    get:
      operationId: showHost
      x-ashlar-handler: {call: storage.hosts.show}
      tags: [hosts]
      summary: One host and its mappings.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [host show, volume clone]
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: deleteHost
      x-ashlar-handler: {call: storage.hosts.delete}
      tags: [hosts]
      summary: Delete a host that has no mappings, and its secrets.
      x-ashlar-audit: deleted host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host delete, bench]
      responses:
        '204': {description: The node is removed}
        default: {$ref: '#/components/responses/Failure'}
  /v1/hosts/{host}/chap:
    parameters: [{$ref: '#/components/parameters/Host'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ForceLockout'}]
      operationId: setChap
      x-ashlar-handler: {call: storage.hostSecrets.setChap}
      tags: [hosts]
      summary: Require a host to authenticate with CHAP at each login.
      description: >-
        Secrets are 12 to 128 printable ASCII characters without spaces, and the two must differ.
        They are never returned or logged. They apply to new logins; established sessions are not
        affected.
      x-ashlar-audit: set the CHAP secret of host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host chap]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/HostChap'}}}}
      responses:
        '200': {description: 'The host, without its secrets', content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ForceLockout'}]
      operationId: removeChap
      x-ashlar-handler: {call: storage.hostSecrets.removeChap}
      tags: [hosts]
      summary: Turn off CHAP authentication for a host.
      x-ashlar-audit: removed the CHAP secret of host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host chap]
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/hosts/{host}/dhchap:
    parameters: [{$ref: '#/components/parameters/Host'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ForceLockout'}]
      operationId: setDhchap
      x-ashlar-handler: {call: storage.hostSecrets.setDhchap}
      tags: [hosts]
      summary: Require a host to authenticate each NVMe queue with DH-HMAC-CHAP.
      description: >-
        The keys are in the DHHC-1 format, and the two must differ.
        Keys are never returned or logged. Established connections are not affected.
      x-ashlar-audit: set the DH-HMAC-CHAP key of host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host dhchap]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/HostDhchap'}}}}
      responses:
        '200': {description: 'The host, without its keys', content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ForceLockout'}]
      operationId: removeDhchap
      x-ashlar-handler: {call: storage.hostSecrets.removeDhchap}
      tags: [hosts]
      summary: Remove a host's DH-HMAC-CHAP keys.
      x-ashlar-audit: removed the DH-HMAC-CHAP key of host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host dhchap]
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/hosts/{host}/tls:
    parameters: [{$ref: '#/components/parameters/Host'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ForceLockout'}]
      operationId: setTls
      x-ashlar-handler: {call: storage.hostSecrets.setTls}
      tags: [hosts]
      summary: Require a host to connect over NVMe with TLS 1.3 and a pre-shared key.
      description: >-
        The key is in the NVMeTLSkey-1 interchange format.
        Keys are never returned or logged. Established connections are not affected.
      x-ashlar-audit: set the TLS key of host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host tls]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/HostTls'}}}}
      responses:
        '200': {description: 'The host, without its keys', content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ForceLockout'}]
      operationId: removeTls
      x-ashlar-handler: {call: storage.hostSecrets.removeTls}
      tags: [hosts]
      summary: Remove a host's TLS key.
      x-ashlar-audit: removed the TLS key of host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host tls]
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/hosts/{host}/nqns/{nqn}:
    parameters:
      - {$ref: '#/components/parameters/Host'}
      - {name: nqn, in: path, required: true, description: The host's NVMe qualified name (NQN), schema: {type: string}}
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ForceLockout'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: addNqn
      x-ashlar-handler: {call: storage.hosts.addNqn}
      tags: [hosts]
      summary: Add an NQN with which a host connects over NVMe.
      description: >-
        With this NQN the host sees the volumes that are mapped to it. A host can have up to 16
        NQNs.
      x-ashlar-audit: added NQN {nqn} to host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host nqn]
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: removeNqn
      x-ashlar-handler: {call: storage.hosts.removeNqn}
      tags: [hosts]
      summary: Remove an NQN; its connections are closed.
      x-ashlar-audit: removed NQN {nqn} from host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host nqn]
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/upgrade:
    get:
      operationId: showUpgrade
      x-ashlar-handler: {call: cluster.upgrades.show}
      tags: [cluster]
      summary: The active format version, and each node's software and supported format versions.
      x-ashlar-role: viewer
      x-ashlar-verbs: [upgrade status]
      responses:
        '200': {description: The versions, content: {application/json: {schema: {$ref: '#/components/schemas/Upgrade'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/upgrade/finalize:
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: finalizeUpgrade
      x-ashlar-handler: {call: cluster.upgrades.finalizeUpgrade}
      tags: [cluster]
      summary: Activate the newest format version. Nodes cannot be downgraded afterwards.
      description: >-
        `format_version` names the nodes that do not support it.
      x-ashlar-audit: finalized the upgrade
      x-ashlar-role: admin
      x-ashlar-verbs: [upgrade finalize]
      responses:
        '200': {description: The format version before and after, content: {application/json: {schema: {$ref: '#/components/schemas/Finalized'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/keys:
    get:
      operationId: listKeys
      x-ashlar-handler: {call: access.keys.list}
      tags: [keys]
      summary: Cluster keys, newest last, with the nodes that have them and what they encrypt.
      description: >-
        The counts are those of the cluster's present state. Exported streams, state exports and
        copies of disks need the key of their time, so keep a key although its counts are 0.
      x-ashlar-role: viewer
      x-ashlar-verbs: [key list]
      responses:
        '200': {description: Cluster keys, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Key'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/keys/rotate:
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: rotateKeys
      x-ashlar-handler: {call: access.keys.rotate}
      tags: [keys]
      summary: >-
        Re-encrypt all volume keys and secrets with the newest cluster key, which all nodes must
        have.
      description: >-
        `key_missing` names a node that lacks it.
      x-ashlar-audit: rotated the cluster key
      x-ashlar-role: admin
      x-ashlar-verbs: [key rotate]
      responses:
        '200': {description: What was re-encrypted, content: {application/json: {schema: {$ref: '#/components/schemas/KeysRotated'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/stream-keys:
    post:
      operationId: makeStreamKey
      x-ashlar-handler: {call: access.keys.makeStreamKey, direct: true}
      tags: [keys]
      summary: >-
        Generate a key for an encrypted stream, returned in clear text and wrapped for the stream's
        header. The cluster keeps neither.
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume export]
      responses:
        '201': {description: The key, content: {application/json: {schema: {$ref: '#/components/schemas/StreamKey'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/stream-keys/open:
    post:
      operationId: openStreamKey
      x-ashlar-handler: {call: access.keys.openStreamKey, caller: true, direct: true}
      tags: [keys]
      summary: >-
        Unwrap the key of an encrypted stream. The node must have the cluster key that wrapped it.
      description: >-
        Fails with `key_missing` if it does not.
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume export, volume import]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/OpenStreamKey'}}}}
      responses:
        '200': {description: The key, content: {application/json: {schema: {$ref: '#/components/schemas/StreamKey'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/paths:
    get:
      operationId: listPaths
      x-ashlar-handler: {call: storage.paths.all}
      tags: [hosts]
      summary: The iSCSI sessions and NVMe controllers that hosts have now, on all nodes.
      description: >-
        Also lists hosts that were never created, and works without a Raft leader. Discovery
        sessions are not listed.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [host paths]
      responses:
        '200': {description: The paths, content: {application/json: {schema: {$ref: '#/components/schemas/HostPaths'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/paths:
    get:
      operationId: listLocalPaths
      x-ashlar-handler: {call: storage.paths.local}
      tags: [hosts]
      summary: The paths that hosts have to this node. For use by other nodes.
      x-ashlar-role: viewer
      x-ashlar-verbs: []
      responses:
        '200': {description: This node's paths, content: {application/json: {schema: {$ref: '#/components/schemas/HostPaths'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mappings:
    get:
      operationId: listMappings
      tags: [hosts]
      summary: All mappings of volumes to hosts.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: []
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Mappings, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Mapping'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/hosts/{host}/settings:
    parameters: [{$ref: '#/components/parameters/Host'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setHost
      x-ashlar-handler: {call: storage.hosts.set}
      tags: [hosts]
      summary: Set the site of a host.
      description: Its optimized paths, and the owners of its volumes, are then in that site.
      x-ashlar-audit: set the site of host {host} to {site}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/HostSettings'}}}}
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/hosts/{host}/fence:
    parameters: [{$ref: '#/components/parameters/Host'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: fenceHost
      x-ashlar-handler: {call: storage.hosts.fence}
      tags: [hosts]
      summary: Take all access from a host, and keep its mappings.
      description: >-
        Answers when none of the host's I/O can take effect any more, or fails with not_fenced.
      x-ashlar-audit: fenced host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host fence]
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: unfenceHost
      x-ashlar-handler: {call: storage.hosts.unfence}
      tags: [hosts]
      summary: Give a fenced host access to its volumes again.
      x-ashlar-audit: unfenced host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host unfence]
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/hosts/{host}/volumes/{volume}:
    parameters: [{$ref: '#/components/parameters/Host'}, {$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}, {$ref: '#/components/parameters/KeepOut'}]
      operationId: mapVolume
      x-ashlar-handler: {call: storage.hosts.map}
      tags: [hosts]
      summary: Map a volume to a host.
      description: >-
        Here and for groups and every host, `VOLUME@SNAPSHOT` maps a snapshot, read-only. A repeat
        succeeds if `readOnly` and `exclusive` are the same, and fails with exists otherwise. A
        writable mapping needs `reduceProtection` while another host that has written to the volume
        may still have it mounted.
      x-ashlar-audit: mapped volume {volume} to host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume map, bench, volume clone]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/MapVolume'}}}}
      responses:
        '200': {description: The mapping, content: {application/json: {schema: {$ref: '#/components/schemas/Mapping'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}, {$ref: '#/components/parameters/Detached'}]
      operationId: unmapVolume
      x-ashlar-handler: {call: storage.hosts.unmap}
      tags: [hosts]
      summary: Unmap a volume from a host.
      description: >-
        Answers when none of the host's I/O can take effect any more, or fails with not_fenced.
        A mapping that comes from a group must be removed from the group instead.
      x-ashlar-audit: unmapped volume {volume} from host {host}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume unmap]
      responses:
        '204': {description: The volume is unmapped from the host}
        default: {$ref: '#/components/responses/Failure'}

  /v1/host-groups:
    get:
      operationId: listHostGroups
      x-ashlar-handler: {call: storage.hostGroups.list, named: name}
      tags: [hosts]
      summary: All host groups.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [host-group list]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Host groups, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/HostGroup'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: createHostGroup
      x-ashlar-handler: {call: storage.hostGroups.create}
      tags: [hosts]
      summary: Create a host group.
      description: >-
        All hosts of a group see its volumes under the same LUNs.
      x-ashlar-audit: created host group {name}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host-group create]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateHostGroup'}}}}
      responses:
        '201': {description: The group, content: {application/json: {schema: {$ref: '#/components/schemas/HostGroup'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/host-groups/{group}:
    parameters: [{$ref: '#/components/parameters/HostGroup'}]
    get:
      operationId: showHostGroup
      x-ashlar-handler: {call: storage.hostGroups.show}
      tags: [hosts]
      summary: One host group.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [host-group show, volume clone]
      responses:
        '200': {description: The group, content: {application/json: {schema: {$ref: '#/components/schemas/HostGroup'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: deleteHostGroup
      x-ashlar-handler: {call: storage.hostGroups.delete}
      tags: [hosts]
      summary: Delete a group that has no mappings; its hosts are kept.
      x-ashlar-audit: deleted host group {group}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host-group delete]
      responses:
        '204': {description: The node is removed}
        default: {$ref: '#/components/responses/Failure'}
  /v1/host-groups/{group}/hosts/{host}:
    parameters: [{$ref: '#/components/parameters/HostGroup'}, {$ref: '#/components/parameters/Host'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: joinHostGroup
      x-ashlar-handler: {call: storage.hostGroups.add}
      tags: [hosts]
      summary: Add a host to a group.
      description: >-
        Refused if the host already uses one of the group's LUNs, or has another mapping of one of
        its volumes. A group can have at most 256 hosts.
      x-ashlar-audit: added host {host} to group {group}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host-group add]
      responses:
        '200': {description: The group, content: {application/json: {schema: {$ref: '#/components/schemas/HostGroup'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: leaveHostGroup
      x-ashlar-handler: {call: storage.hostGroups.remove}
      tags: [hosts]
      summary: Remove a host from a group.
      x-ashlar-audit: removed host {host} from group {group}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [host-group remove]
      responses:
        '204': {description: The host is removed from the group}
        default: {$ref: '#/components/responses/Failure'}
  /v1/host-groups/{group}/volumes/{volume}:
    parameters: [{$ref: '#/components/parameters/HostGroup'}, {$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: mapVolumeToGroup
      x-ashlar-handler: {call: storage.hostGroups.map}
      tags: [hosts]
      summary: Map a volume to all hosts of a group.
      x-ashlar-audit: mapped volume {volume} to host group {group}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume map, volume clone]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/MapVolume'}}}}
      responses:
        '200': {description: The mapping, content: {application/json: {schema: {$ref: '#/components/schemas/GroupMapping'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: unmapVolumeFromGroup
      x-ashlar-handler: {call: storage.hostGroups.unmap}
      tags: [hosts]
      summary: Unmap a volume from a group.
      x-ashlar-audit: unmapped volume {volume} from host group {group}
      x-ashlar-role: operator
      x-ashlar-projects: true
      x-ashlar-verbs: [volume unmap]
      responses:
        '204': {description: The group's hosts no longer see the volume through the group}
        default: {$ref: '#/components/responses/Failure'}

  /v1/identity:
    get:
      operationId: showIdentity
      tags: [access]
      summary: The name and role of the caller's token.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [token revoke]
      responses:
        '200': {description: The caller, content: {application/json: {schema: {$ref: '#/components/schemas/Identity'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/sso:
    get:
      operationId: showSsoOffer
      x-ashlar-handler: {call: access.sso.offer}
      tags: [access]
      summary: Whether people can sign in through a provider.
      x-ashlar-role: anyone
      security: []
      x-ashlar-verbs: []
      responses:
        '200': {description: The offer, content: {application/json: {schema: {$ref: '#/components/schemas/SsoOffer'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/sso/settings:
    get:
      operationId: showSso
      x-ashlar-handler: {call: access.sso.show}
      tags: [access]
      summary: The settings of single sign-on.
      x-ashlar-role: admin
      x-ashlar-verbs: [sso show]
      responses:
        '200': {description: The settings, content: {application/json: {schema: {$ref: '#/components/schemas/SsoSettings'}}}}
        default: {$ref: '#/components/responses/Failure'}
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setSso
      x-ashlar-handler: {call: access.sso.set}
      tags: [access]
      summary: Set the OpenID Connect provider, and the roles of its groups.
      description: >-
        The node reads the provider's configuration first.
      x-ashlar-audit: set up single sign-on with {issuer}
      x-ashlar-role: admin
      x-ashlar-verbs: [sso set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/SsoSettings'}}}}
      responses:
        '200': {description: The settings, content: {application/json: {schema: {$ref: '#/components/schemas/SsoSettings'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: deleteSso
      x-ashlar-handler: {call: access.sso.turnOff}
      tags: [access]
      summary: Turn single sign-on off; sessions last until they expire or are revoked.
      x-ashlar-audit: turned single sign-on off
      x-ashlar-role: admin
      x-ashlar-verbs: [sso delete]
      responses:
        '204': {description: Turned off}
        default: {$ref: '#/components/responses/Failure'}
  /v1/sso/redirects:
    post:
      operationId: beginSsoInBrowser
      x-ashlar-handler: {call: access.sso.beginInBrowser, secret: true, direct: true}
      tags: [access]
      summary: Begin a sign-in with the code flow and PKCE.
      x-ashlar-role: anyone
      security: []
      x-ashlar-verbs: []
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/BeginSso'}}}}
      responses:
        '201': {description: Where to send the browser, content: {application/json: {schema: {$ref: '#/components/schemas/SsoRedirect'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/sso/devices:
    post:
      operationId: beginSsoOnDevice
      x-ashlar-handler: {call: access.sso.beginOnDevice, secret: true, direct: true}
      tags: [access]
      summary: Begin a sign-in with the device flow.
      x-ashlar-role: anyone
      security: []
      x-ashlar-verbs: []
      responses:
        '201': {description: The codes, content: {application/json: {schema: {$ref: '#/components/schemas/SsoDevice'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/sso/tokens:
    post:
      operationId: completeSso
      x-ashlar-handler: {call: access.sso.complete, caller: true, secret: true, direct: true}
      tags: [access]
      summary: Complete a sign-in, and get an API token.
      description: >-
        In the device flow it fails with `authorization_pending` or `slow_down` until the person has signed
        in. After `sso_unavailable` it can be repeated too.
      x-ashlar-audit: signed in
      x-ashlar-role: anyone
      security: []
      x-ashlar-verbs: []
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CompleteSso'}}}}
      responses:
        '201': {description: The token with its secret, content: {application/json: {schema: {$ref: '#/components/schemas/NewToken'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/locks:
    get:
      operationId: showLocks
      x-ashlar-handler: {call: access.locks.show}
      tags: [access]
      summary: The cluster lock, and the changes that it delays.
      x-ashlar-role: viewer
      x-ashlar-verbs: [lock show, lock cancel]
      responses:
        '200': {description: The locks, content: {application/json: {schema: {$ref: '#/components/schemas/Locks'}}}}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: setLocks
      x-ashlar-handler: {call: access.locks.set, caller: true}
      tags: [access]
      summary: Change the cluster lock, or the longest lock of a snapshot.
      description: >-
        While the cluster lock is on, any request that weakens it, a schedule, a backup policy or a
        repository fails with `delayed`, and takes effect after the delay, unless its object changes meanwhile.
        Only a node's local token can raise `lockSecondsMax`.
      x-ashlar-audit: changed the cluster lock
      x-ashlar-role: admin
      x-ashlar-verbs: [lock set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/SetLocks'}}}}
      responses:
        '200': {description: The locks, content: {application/json: {schema: {$ref: '#/components/schemas/Locks'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/locks/changes/{change}:
    parameters: [{name: change, in: path, required: true, description: Id of a delayed change, schema: {type: string}}]
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: cancelDelayedChange
      x-ashlar-handler: {call: access.locks.cancel}
      tags: [access]
      summary: Cancel a delayed change.
      x-ashlar-audit: cancelled delayed change {change}
      x-ashlar-role: admin
      x-ashlar-verbs: [lock cancel]
      responses:
        '204': {description: Cancelled}
        default: {$ref: '#/components/responses/Failure'}
  /v1/locks/release:
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: releaseLocks
      x-ashlar-handler: {call: access.locks.release, caller: true}
      tags: [access]
      summary: Give this node's vote to end locks early.
      description: >-
        Takes only the node's local token. The locks end when a majority of the servers has voted within an
        hour. The votes of half of the servers and a witness are enough too.
      x-ashlar-audit: voted to release locks
      x-ashlar-role: admin
      x-ashlar-verbs: [lock release]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ReleaseLocks'}}}}
      responses:
        '200': {description: The missing votes, content: {application/json: {schema: {$ref: '#/components/schemas/Released'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/recovery:
    get:
      operationId: showRecovery
      x-ashlar-handler: {call: cluster.recovery.show}
      tags: [recovery]
      summary: The last recovery, and the volumes that it holds.
      x-ashlar-role: viewer
      x-ashlar-verbs: [recovery show]
      responses:
        '200': {description: The recovery, content: {application/json: {schema: {$ref: '#/components/schemas/RecoveryStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/recovery/backup:
    get:
      operationId: exportBackup
      x-ashlar-handler: {call: cluster.recovery.backup, secret: true}
      tags: [recovery]
      summary: A state export; also available without a Raft leader.
      description: >-
        It contains the hashes of tokens, the volumes' wrapped keys, and the hosts' secrets.
      x-ashlar-role: admin
      x-ashlar-verbs: [recovery backup]
      responses:
        '200': {description: The backup, content: {application/json: {schema: {$ref: '#/components/schemas/Backup'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/recovery:
    post:
      operationId: takeRecoveryStep
      x-ashlar-handler: {direct: true}
      tags: [recovery]
      summary: Take a step of a recovery on this node. For use by `ashlar recovery start`.
      description: >-
        A secure node accepts it only with another node's certificate, or its own.
      x-ashlar-role: admin
      x-ashlar-verbs: []
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/RecoveryStep'}}}}
      responses:
        '200': {description: 'What the step has found, in an internal format', content: {application/octet-stream: {schema: {type: string, format: binary}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/recovery/release:
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/AssumeDetached'}]
      operationId: releaseVolumes
      x-ashlar-handler: {call: cluster.recovery.release}
      tags: [recovery]
      summary: Let hosts use volumes that a recovery holds.
      x-ashlar-audit: released volumes from the recovery
      x-ashlar-role: admin
      x-ashlar-verbs: [recovery release]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ReleaseVolumes'}}}}
      responses:
        '200': {description: The recovery, content: {application/json: {schema: {$ref: '#/components/schemas/RecoveryStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/recovery/finish:
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: finishRecovery
      x-ashlar-handler: {call: cluster.recovery.finish}
      tags: [recovery]
      summary: End a recovery; chunks that belong to no volume or snapshot are deleted.
      x-ashlar-audit: finished the recovery
      x-ashlar-role: admin
      x-ashlar-verbs: [recovery finish]
      responses:
        '200': {description: The recovery, content: {application/json: {schema: {$ref: '#/components/schemas/RecoveryStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/projects:
    get:
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      operationId: listProjects
      x-ashlar-handler: {call: access.projects.list, named: name}
      tags: [projects]
      summary: All projects; for the token of a project, only that one.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [project list]
      responses:
        '200': {description: Projects, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Project'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: createProject
      x-ashlar-handler: {call: access.projects.create}
      tags: [projects]
      summary: Create a project.
      description: >-
        Succeeds if the project exists with the same quotas.
      x-ashlar-audit: created project {name}
      x-ashlar-role: admin
      x-ashlar-verbs: [project create]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateProject'}}}}
      responses:
        '201': {description: The project, content: {application/json: {schema: {$ref: '#/components/schemas/Project'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/projects/{project}:
    parameters: [{$ref: '#/components/parameters/Project'}]
    get:
      operationId: showProject
      x-ashlar-handler: {call: access.projects.show}
      tags: [projects]
      summary: One project, with its usage and quotas.
      x-ashlar-role: viewer
      x-ashlar-projects: true
      x-ashlar-verbs: [project show, project set]
      responses:
        '200': {description: The project, content: {application/json: {schema: {$ref: '#/components/schemas/Project'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: deleteProject
      x-ashlar-handler: {call: access.projects.delete}
      tags: [projects]
      summary: Delete a project that has nothing in it.
      x-ashlar-audit: deleted project {project}
      x-ashlar-role: admin
      x-ashlar-verbs: [project delete]
      responses:
        '204': {description: Deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/projects/{project}/quotas:
    parameters: [{$ref: '#/components/parameters/Project'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {$ref: '#/components/parameters/ReduceProtection'}]
      operationId: setQuotas
      x-ashlar-handler: {call: access.projects.setQuotas}
      tags: [projects]
      summary: Replace the quotas of a project.
      x-ashlar-audit: set the quotas of project {project}
      x-ashlar-role: admin
      x-ashlar-verbs: [project set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Quotas'}}}}
      responses:
        '200': {description: The project, content: {application/json: {schema: {$ref: '#/components/schemas/Project'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/projects/{project}/hosts/{host}:
    parameters: [{$ref: '#/components/parameters/Project'}, {$ref: '#/components/parameters/Host'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: addHostToProject
      x-ashlar-handler: {call: access.projects.addHost}
      tags: [projects]
      summary: Put an existing host into a project; its mappings are kept.
      description: Fails with `in_use` while the host has a volume or a host group of another project.
      x-ashlar-audit: added host {host} to project {project}
      x-ashlar-role: admin
      x-ashlar-verbs: [project add-host]
      responses:
        '200': {description: The project, content: {application/json: {schema: {$ref: '#/components/schemas/Project'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: removeHostFromProject
      x-ashlar-handler: {call: access.projects.removeHost}
      tags: [projects]
      summary: Take a host out of a project; its mappings are kept.
      x-ashlar-audit: removed host {host} from project {project}
      x-ashlar-role: admin
      x-ashlar-verbs: [project remove-host]
      responses:
        '200': {description: The project, content: {application/json: {schema: {$ref: '#/components/schemas/Project'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/tokens:
    get:
      operationId: listTokens
      x-ashlar-handler: {call: access.tokens.list, named: name}
      tags: [access]
      summary: API tokens, without their secrets.
      x-ashlar-role: admin
      x-ashlar-verbs: [token list, token revoke]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Tokens, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Token'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: createToken
      x-ashlar-handler: {call: access.tokens.create, caller: true, secret: true}
      tags: [access]
      summary: Create an API token.
      description: >-
        The cluster stores only the secret's hash, so a repeat with the same `Idempotency-Key` cannot
        return the secret, and fails with `done_before`.
      x-ashlar-audit: created {role} token {name}
      x-ashlar-role: admin
      x-ashlar-verbs: [token create]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateToken'}}}}
      responses:
        '201': {description: The token with its secret, content: {application/json: {schema: {$ref: '#/components/schemas/NewToken'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/tokens/{token}:
    parameters: [{name: token, in: path, required: true, description: Name of the token, schema: {type: string}}]
    delete:
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
        - {name: keepCreated, in: query, description: Keep the API tokens that it created, schema: {type: boolean}}
      operationId: revokeToken
      x-ashlar-handler: {call: access.tokens.revoke, caller: true}
      tags: [access]
      summary: Revoke an API token, and the tokens that it created.
      description: >-
        This includes what those tokens created in turn. The caller's own token and its descendants
        are kept. Join tokens always end with their creator.
      x-ashlar-audit: revoked token {token}
      x-ashlar-role: admin
      x-ashlar-verbs: [token revoke]
      responses:
        '204': {description: Revoked}
        default: {$ref: '#/components/responses/Failure'}
  /v1/join-tokens:
    get:
      operationId: listJoinTokens
      x-ashlar-handler: {call: access.joinTokens.list}
      tags: [access]
      summary: The join tokens of all nodes that can still be used, without their secrets.
      x-ashlar-role: admin
      x-ashlar-verbs: [token list-join]
      responses:
        '200': {description: Tokens, content: {application/json: {schema: {$ref: '#/components/schemas/JoinTokenList'}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      operationId: createJoinToken
      x-ashlar-handler: {direct: true}
      tags: [access]
      summary: Create a token with which one node can join.
      description: >-
        Only the node that issued the token accepts it, until that node restarts. It expires no later
        than the caller's token. Without a leader, only a node's local token can create one.
      x-ashlar-audit: created a join token
      x-ashlar-role: admin
      x-ashlar-verbs: [node token]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateJoinToken'}}}}
      responses:
        '201': {description: The token, content: {application/json: {schema: {$ref: '#/components/schemas/NewJoinToken'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/join-tokens/{id}/revoke:
    parameters: [{name: id, in: path, required: true, description: Id of the join token, schema: {type: string}}]
    post:
      operationId: revokeJoinToken
      x-ashlar-handler: {direct: true}
      tags: [access]
      summary: Revoke a join token.
      description: >-
        The request is forwarded to the node that issued the token. Needs no leader.
      x-ashlar-audit: revoked join token {id}
      x-ashlar-role: admin
      x-ashlar-verbs: [token revoke-join]
      responses:
        '204': {description: Revoked}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/join-tokens:
    get:
      operationId: listLocalJoinTokens
      x-ashlar-handler: {call: access.joinTokens.listLocal}
      tags: [access]
      summary: The join tokens of this node; nodes ask each other for them.
      x-ashlar-role: admin
      x-ashlar-verbs: []
      responses:
        '200': {description: Tokens, content: {application/json: {schema: {$ref: '#/components/schemas/JoinTokenList'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/join:
    get:
      operationId: showJoinOutline
      x-ashlar-handler: {call: access.joins.outline, caller: true}
      tags: [access]
      summary: What a node needs to choose its id. Does not use up the join token.
      x-ashlar-role: join
      x-ashlar-verbs: []
      responses:
        '200': {description: The cluster's nodes, content: {application/json: {schema: {$ref: '#/components/schemas/JoinOutline'}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      operationId: join
      x-ashlar-handler: {direct: true}
      tags: [access]
      summary: Exchange a join token for a node's credentials.
      description: >-
        For `ashlar node join` and `ashlar node enroll`. A request that fails does not use up the token.
      x-ashlar-audit: joined as node {node}
      x-ashlar-role: join
      x-ashlar-verbs: []
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Join'}}}}
      responses:
        '200': {description: The credentials, content: {application/json: {schema: {$ref: '#/components/schemas/Joined'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/witness-certificates:
    post:
      operationId: renewWitnessCertificate
      x-ashlar-handler: {call: access.witnessCertificates.renew, direct: true}
      tags: [access]
      summary: Renew the certificate of a witness; witnesses ask servers for this.
      description: >-
        Needs neither a leader nor a valid certificate, since the result is of use only with the
        witness's private key. It has the witness's registered address, and the further names of
        the last certificate.
      x-ashlar-role: anyone
      security: []
      x-ashlar-verbs: []
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/RenewWitnessCertificate'}}}}
      responses:
        '200': {description: The certificate, content: {application/json: {schema: {$ref: '#/components/schemas/WitnessCertificate'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mirror-peers:
    get:
      operationId: listMirrorPeers
      x-ashlar-handler: {call: mirroring.pairing.list, named: name}
      tags: [mirrors]
      summary: The clusters with which volumes may be mirrored.
      x-ashlar-role: viewer
      x-ashlar-verbs: [mirror peer list]
      parameters:
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/After'}
      responses:
        '200': {description: Peers, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/MirrorPeer'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mirror-peers/{peer}:
    parameters:
      - {name: peer, in: path, required: true, description: Name of the peer, schema: {type: string}}
    put:
      operationId: addMirrorPeer
      x-ashlar-handler: {call: mirroring.pairing.add}
      tags: [mirrors]
      summary: Pair with the cluster that has made an invitation.
      x-ashlar-audit: paired with mirror peer {peer}
      x-ashlar-role: admin
      x-ashlar-verbs: [mirror peer add]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/AddPeer'}}}}
      responses:
        '200': {description: The peer, content: {application/json: {schema: {$ref: '#/components/schemas/MirrorPeer'}}}}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      operationId: changeMirrorPeer
      x-ashlar-handler: {call: mirroring.pairing.change}
      tags: [mirrors]
      summary: Change a peer's addresses.
      x-ashlar-audit: changed mirror peer {peer}
      x-ashlar-role: admin
      x-ashlar-verbs: [mirror peer set]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ChangePeer'}}}}
      responses:
        '200': {description: The peer, content: {application/json: {schema: {$ref: '#/components/schemas/MirrorPeer'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: removeMirrorPeer
      x-ashlar-handler: {call: mirroring.pairing.remove}
      tags: [mirrors]
      summary: Revoke a peer's token.
      x-ashlar-audit: removed mirror peer {peer}
      x-ashlar-role: admin
      x-ashlar-verbs: [mirror peer delete]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
        - {$ref: '#/components/parameters/ReduceProtection'}
        - {name: force, in: query, description: 'Even if mirrors use it; they fail until it is paired again', schema: {type: boolean}}
      responses:
        '204': {description: Done}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mirror-peers/{peer}/invitation:
    parameters:
      - {name: peer, in: path, required: true, description: Name of the peer, schema: {type: string}}
    post:
      operationId: inviteMirrorPeer
      x-ashlar-handler: {call: mirroring.pairing.invite, secret: true}
      tags: [mirrors]
      summary: Invite a cluster, or replace a peer's token. Valid once, for a day.
      x-ashlar-audit: invited mirror peer {peer}
      x-ashlar-role: admin
      x-ashlar-verbs: [mirror peer invite]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/InvitePeer'}}}}
      responses:
        '200': {description: The invitation, content: {application/json: {schema: {$ref: '#/components/schemas/PeerInvitation'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mirrors:
    get:
      operationId: listMirrors
      x-ashlar-handler: {call: mirroring.mirrors.list, named: name}
      tags: [mirrors]
      summary: Mirrors and their lag.
      x-ashlar-role: viewer
      x-ashlar-verbs: [mirror status, mirror failover, mirror promote, mirror resync]
      parameters:
        - {$ref: '#/components/parameters/Limit'}
        - {$ref: '#/components/parameters/After'}
      responses:
        '200': {description: Mirrors, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/MirrorStatus'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mirrors/{mirror}:
    parameters:
      - {name: mirror, in: path, required: true, description: Name of the mirror, schema: {type: string}}
    get:
      operationId: showMirror
      x-ashlar-handler: {call: mirroring.mirrors.show}
      tags: [mirrors]
      summary: One mirror.
      x-ashlar-role: viewer
      x-ashlar-verbs: [mirror status, mirror sync, mirror failover, mirror promote, mirror verify]
      responses:
        '200': {description: The mirror, content: {application/json: {schema: {$ref: '#/components/schemas/MirrorStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
    put:
      operationId: setMirror
      x-ashlar-handler: {call: mirroring.mirrors.set}
      tags: [mirrors]
      summary: Create a mirror of which this cluster is the source, or change a mirror.
      x-ashlar-audit: set mirror {mirror}
      x-ashlar-role: operator
      x-ashlar-verbs: [mirror set, mirror pause, mirror resume]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
        - {$ref: '#/components/parameters/ReduceProtection'}
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/SetMirror'}}}}
      responses:
        '200': {description: The mirror, content: {application/json: {schema: {$ref: '#/components/schemas/MirrorStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      operationId: deleteMirror
      x-ashlar-handler: {call: mirroring.mirrors.delete}
      tags: [mirrors]
      summary: Delete this cluster's side of a mirror; its volumes are kept.
      x-ashlar-audit: deleted mirror {mirror}
      x-ashlar-role: operator
      x-ashlar-verbs: [mirror delete]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
        - {$ref: '#/components/parameters/ReduceProtection'}
        - {name: force, in: query, description: 'Required except on the source, since hosts can then write to the copies', schema: {type: boolean}}
      responses:
        '204': {description: Done}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mirrors/{mirror}/sync:
    parameters:
      - {name: mirror, in: path, required: true, description: Name of the mirror, schema: {type: string}}
    post:
      operationId: syncMirror
      x-ashlar-handler: {call: mirroring.mirrors.sync}
      tags: [mirrors]
      summary: Take a point now. It has arrived when it has left `pendingPoints`.
      x-ashlar-audit: requested a sync of mirror {mirror}
      x-ashlar-role: operator
      x-ashlar-verbs: [mirror sync]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
      responses:
        '200': {description: The mirror, content: {application/json: {schema: {$ref: '#/components/schemas/MirrorStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mirrors/{mirror}/failover:
    parameters:
      - {name: mirror, in: path, required: true, description: Name of the mirror, schema: {type: string}}
    post:
      operationId: failOverMirror
      x-ashlar-handler: {call: mirroring.mirrors.failOver}
      tags: [mirrors]
      summary: On the source, start a planned failover. It is complete when the role is `destination`.
      x-ashlar-audit: began a failover of mirror {mirror}
      x-ashlar-role: operator
      x-ashlar-verbs: [mirror failover]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
      responses:
        '200': {description: The mirror, content: {application/json: {schema: {$ref: '#/components/schemas/MirrorStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mirrors/{mirror}/promote:
    parameters:
      - {name: mirror, in: path, required: true, description: Name of the mirror, schema: {type: string}}
    post:
      operationId: promoteMirror
      x-ashlar-handler: {call: mirroring.mirrors.promote}
      tags: [mirrors]
      summary: Become the source at the newest complete point, without the peer.
      x-ashlar-audit: promoted mirror {mirror}
      x-ashlar-role: operator
      x-ashlar-verbs: [mirror promote]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
        - {name: force, in: query, description: 'Required unless the role is `demoted`', schema: {type: boolean}}
      responses:
        '200': {description: The mirror, content: {application/json: {schema: {$ref: '#/components/schemas/MirrorStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mirrors/{mirror}/accept:
    parameters:
      - {name: mirror, in: path, required: true, description: Name of the mirror, schema: {type: string}}
    post:
      operationId: acceptMirror
      x-ashlar-handler: {call: mirroring.mirrors.accept}
      tags: [mirrors]
      summary: Clear the mismatch of a source that was promoted in spite of it.
      x-ashlar-audit: accepted the data of mirror {mirror}
      x-ashlar-role: operator
      x-ashlar-verbs: [mirror accept]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
      responses:
        '200': {description: The mirror, content: {application/json: {schema: {$ref: '#/components/schemas/MirrorStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mirrors/{mirror}/resync:
    parameters:
      - {name: mirror, in: path, required: true, description: Name of the mirror, schema: {type: string}}
    post:
      operationId: resyncMirror
      x-ashlar-handler: {call: mirroring.mirrors.resync}
      tags: [mirrors]
      summary: After a split brain or a mismatch, keep the contents as snapshots and follow the peer.
      x-ashlar-audit: began a resync of mirror {mirror}
      x-ashlar-role: operator
      x-ashlar-verbs: [mirror resync]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
      responses:
        '200': {description: The mirror, content: {application/json: {schema: {$ref: '#/components/schemas/MirrorStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mirrors/{mirror}/rehearse:
    parameters:
      - {name: mirror, in: path, required: true, description: Name of the mirror, schema: {type: string}}
    post:
      operationId: rehearseMirror
      x-ashlar-handler: {call: mirroring.mirrors.rehearse}
      tags: [mirrors]
      summary: Clone all volumes from the newest point.
      x-ashlar-audit: rehearsed mirror {mirror}
      x-ashlar-role: operator
      x-ashlar-verbs: [mirror rehearse]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/RehearseMirror'}}}}
      responses:
        '200': {description: The mirror, content: {application/json: {schema: {$ref: '#/components/schemas/MirrorStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mirrors/{mirror}/verify:
    parameters:
      - {name: mirror, in: path, required: true, description: Name of the mirror, schema: {type: string}}
    post:
      operationId: verifyMirror
      x-ashlar-handler: {call: mirroring.mirrors.verify}
      tags: [mirrors]
      summary: On the destination, start to compare all data with the source.
      x-ashlar-audit: began a verification of mirror {mirror}
      x-ashlar-role: operator
      x-ashlar-verbs: [mirror verify]
      parameters:
        - {$ref: '#/components/parameters/IdempotencyKey'}
        - {$ref: '#/components/parameters/DryRun'}
      responses:
        '200': {description: The mirror, content: {application/json: {schema: {$ref: '#/components/schemas/MirrorStatus'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/peer/pairing:
    post:
      operationId: pairPeer
      x-ashlar-handler: {direct: true}
      tags: [peer]
      summary: Use an invitation.
      x-ashlar-audit: accepted a mirror invitation
      x-ashlar-role: peer
      x-ashlar-verbs: []
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/PeerPairing'}}}}
      responses:
        '204': {description: Done}
        default: {$ref: '#/components/responses/Failure'}
  /v1/peer/mirrors/{id}:
    parameters:
      - {name: id, in: path, required: true, description: Id of the mirror, schema: {type: string}}
    get:
      operationId: readPeerReport
      tags: [peer]
      summary: This cluster's side of one of the caller's mirrors.
      x-ashlar-role: peer
      x-ashlar-verbs: []
      responses:
        '200': {description: The report, content: {application/json: {schema: {$ref: '#/components/schemas/PeerReport'}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      operationId: offerMirror
      x-ashlar-handler: {direct: true}
      tags: [peer]
      summary: Create the destination of a mirror, unless it exists.
      x-ashlar-audit: created the destination of mirror {mirror}
      x-ashlar-role: peer
      x-ashlar-verbs: []
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/PeerOffer'}}}}
      responses:
        '204': {description: Done}
        default: {$ref: '#/components/responses/Failure'}
  /v1/peer/mirrors/{id}/points/{point}:
    parameters:
      - {name: id, in: path, required: true, description: Id of the mirror, schema: {type: string}}
      - {name: point, in: path, required: true, description: Id of the newest point, schema: {type: string}}
    get:
      operationId: describePoint
      tags: [peer]
      summary: The names, labels and limits of the volumes at the newest point.
      x-ashlar-role: peer
      x-ashlar-verbs: []
      responses:
        '200': {description: One entry per volume, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/PeerAttributes'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/peer/mirrors/{id}/snapshots/{key}:
    parameters:
      - {name: id, in: path, required: true, description: Id of the mirror, schema: {type: string}}
      - {name: key, in: path, required: true, description: Key of the volume, schema: {type: string}}
    get:
      operationId: listMirroredSnapshots
      tags: [peer]
      summary: The users' snapshots of a volume, if its mirror copies them.
      x-ashlar-role: peer
      x-ashlar-verbs: []
      responses:
        '200': {description: Oldest first, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/PeerSnapshot'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/peer/mirrors/{id}/points/{point}/{key}/extents:
    parameters:
      - {name: id, in: path, required: true, description: Id of the mirror, schema: {type: string}}
      - {name: point, in: path, required: true, description: Id of the point, schema: {type: string}}
      - {name: key, in: path, required: true, description: Key of the volume, schema: {type: string}}
    get:
      operationId: listPointExtents
      tags: [peer]
      summary: One page of what a volume of a point holds, or of its changes.
      x-ashlar-role: peer
      x-ashlar-verbs: []
      parameters:
        - {name: offset, in: query, description: 'In bytes', schema: {type: integer, format: int64}}
        - {name: base, in: query, description: 'An older point', schema: {type: string, format: uuid}}
      responses:
        '200': {description: A page, content: {application/json: {schema: {$ref: '#/components/schemas/Extents'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/peer/mirrors/{id}/points/{point}/{key}/data:
    parameters:
      - {name: id, in: path, required: true, description: Id of the mirror, schema: {type: string}}
      - {name: point, in: path, required: true, description: Id of the point, schema: {type: string}}
      - {name: key, in: path, required: true, description: Key of the volume, schema: {type: string}}
    get:
      operationId: readPoint
      x-ashlar-handler: {direct: true}
      tags: [peer]
      summary: Up to 1 MiB of a point, as one Zstandard frame with a checksum.
      x-ashlar-role: peer
      x-ashlar-verbs: []
      parameters:
        - {name: ranges, in: query, description: 'Up to 64 times FIRST.COUNT in blocks of 4096 bytes, separated by _', schema: {type: string}}
      responses:
        '200': {description: The data, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/peer/mirrors/{id}/points/{point}/{key}/digest:
    parameters:
      - {name: id, in: path, required: true, description: Id of the mirror, schema: {type: string}}
      - {name: point, in: path, required: true, description: Id of the point, schema: {type: string}}
      - {name: key, in: path, required: true, description: Key of the volume, schema: {type: string}}
    get:
      operationId: digestPoint
      tags: [peer]
      summary: Hash a volume of a point from an offset, for about a second.
      x-ashlar-role: peer
      x-ashlar-verbs: []
      parameters:
        - {name: offset, in: query, description: 'In bytes', schema: {type: integer, format: int64}}
      responses:
        '200': {description: The hash, content: {application/json: {schema: {$ref: '#/components/schemas/PeerDigest'}}}}
        default: {$ref: '#/components/responses/Failure'}

components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: An API token or a join token; an open cluster needs none}
  parameters:
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        Identifies the request; use a random UUID. A request that is retried with the same key, on
        any node, is executed once and gets the original response. The cluster remembers the last
        1024 keys.
      schema: {type: string, maxLength: 64, pattern: '^[!-~]*$'}
    DryRun:
      name: dryRun
      x-ashlar-common: true
      in: query
      description: >-
        If true, the request is validated and answered as usual, but nothing is changed. If the
        result is known only after execution, the response is 204.
      schema: {type: boolean}
    ReduceProtection:
      name: reduceProtection
      x-ashlar-common: true
      in: query
      description: >-
        If true, the change may reduce the protection of data. Otherwise such a change fails with
        `reduces_protection` (409), whose message names what it would drop.
      schema: {type: boolean}
    AssumeDetached:
      name: assumeDetached
      x-ashlar-common: true
      in: query
      description: >-
        If true, hosts are taken to have dropped their devices, queues and caches of the volumes that
        this change concerns. Otherwise a change that would expose other contents to them fails with
        `stale_view`.
      schema: {type: boolean}
    Detached:
      name: detached
      x-ashlar-common: true
      in: query
      description: >-
        Reports that the host removes its device unless it has failed. Its LUN is then freed with its
        view, when it has stayed connected for 30 s without addressing the volume.
      schema: {type: boolean}
    KeepOut:
      name: keepOut
      x-ashlar-common: true
      in: query
      description: >-
        If true, the mapping is made even if the host has a stale view of the volume. The host sees
        the volume once it has dropped that view.
      schema: {type: boolean}
    Limit:
      name: limit
      x-ashlar-common: true
      in: query
      description: >-
        Maximum number of items. If there are more, the response's Link header points to the next
        page, with rel="next" (RFC 8288). All items if absent.
      schema: {type: integer, minimum: 1, maximum: 10000}
    After: {name: after, x-ashlar-common: true, in: query, description: 'Page cursor, from the Link header of the previous response', schema: {type: string}}
    Node: {name: node, in: path, required: true, description: Id of a node, schema: {type: integer, minimum: 1, maximum: 65535}}
    HistoryStep: {name: step, in: query, description: 'Seconds per point: 60, or whole hours up to a day; 60 if absent', schema: {type: integer, minimum: 60, maximum: 86400, default: 60}}
    HistorySteps: {name: steps, in: query, description: Number of steps; 60 if absent, schema: {type: integer, minimum: 1, maximum: 1500, default: 60}}
    HistorySkip: {name: skip, in: query, description: Number of newest steps to leave out; 0 if absent, schema: {type: integer, minimum: 0, maximum: 10000, default: 0}}
    Seconds: {name: seconds, in: query, description: Measurement interval in seconds; 1 if absent, schema: {type: integer, minimum: 1, maximum: 30, default: 1}}
    Job: {name: job, in: path, required: true, description: Id of a job, schema: {type: integer, format: int64}}
    Volume: {name: volume, in: path, required: true, description: 'Name of a volume or, except for imports, id:IDENTITY', schema: {type: string}}
    Snapshot: {name: snapshot, in: path, required: true, description: 'Name of a snapshot of the volume, or id:ID; for extents and data, also the bare id', schema: {type: string}}
    TrashedVolume: {name: volume, in: path, required: true, description: Id or name of a volume in the trash, schema: {type: string}}
    Host: {name: host, in: path, required: true, description: Initiator name of a host, schema: {type: string}}
    ForceLockout:
      name: force
      in: query
      description: >-
        Make the change even if it leaves the host with secrets for only one of iSCSI and NVMe, so
        that it cannot use the other.
      schema: {type: boolean}
    Project: {name: project, in: path, required: true, description: Name of a project, schema: {type: string}}
    HostGroup: {name: group, in: path, required: true, description: Name of a host group, schema: {type: string}}
  responses:
    Failure:
      description: >-
        The request failed. Codes that matter to programs: out_of_touch (this node has no contact
        with a leader; try another node), unknown_outcome (the change may or may not have been
        made) and not_fenced (a mapping is removed, but the host's I/O may not have stopped; repeat
        the request).
      content: {application/json: {schema: {$ref: '#/components/schemas/Failure'}}}

  schemas:
    Failure:
      type: object
      required: [code, message, remedy]
      properties:
        code: {type: string, description: Machine-readable error code}
        message: {type: string, description: What is wrong}
        remedy: {type: string, description: What to do}
    Capacity:
      type: object
      description: Bytes are raw bytes on devices, including all replicas.
      required: [capacityBytes, usedBytes, promisedBytes, leftBytes, pools, failureDomains, filling, silent]
      properties:
        capacityBytes: {type: integer, format: int64}
        usedBytes: {type: integer, format: int64}
        promisedBytes: {type: integer, format: int64, description: 'Provisioned space: what volumes would use if fully written'}
        leftBytes: {type: integer, format: int64}
        pools: {type: array, items: {$ref: '#/components/schemas/PoolCapacity'}}
        failureDomains: {type: array, items: {$ref: '#/components/schemas/DomainCapacity'}}
        filling: {$ref: '#/components/schemas/Filling'}
        silent: {type: array, items: {type: integer}, description: 'Nodes that do not respond, and are not counted'}
        loss: {anyOf: [{$ref: '#/components/schemas/Loss'}, {type: 'null'}]}
        deviceClasses: {type: [array, 'null'], items: {$ref: '#/components/schemas/ClassCapacity'}, description: Absent unless the devices have different classes}
    PoolCapacity:
      type: object
      required: [name, replicas, usedBytes, promisedBytes, trashBytes, leftBytes]
      properties:
        name: {type: string}
        replicas: {type: integer}
        usedBytes: {type: integer, format: int64, description: "An estimate: devices' used bytes are attributed in proportion to their blocks"}
        promisedBytes: {type: integer, format: int64}
        trashBytes: {type: integer, format: int64, description: The part of promisedBytes that belongs to volumes in the trash}
        leftBytes: {type: integer, format: int64, description: What hosts could still write to this pool alone before its first node is full}
        replicatedBytes: {type: [integer, 'null'], format: int64, description: 'An estimate of the data that is replicated, counted once'}
        encoded: {anyOf: [{$ref: '#/components/schemas/EncodedSpace'}, {type: 'null'}], description: Absent if all its data is replicated}
    ClassCapacity:
      type: object
      required: [name, devices, capacityBytes, usedBytes, leftBytes]
      properties:
        name: {type: string}
        devices: {type: integer}
        capacityBytes: {type: integer, format: int64}
        usedBytes: {type: integer, format: int64}
        leftBytes: {type: integer, format: int64}
    DomainCapacity:
      type: object
      required: [name, nodes, capacityBytes, usedBytes, promisedBytes, leftBytes]
      properties:
        name: {type: string}
        nodes: {type: array, items: {type: integer}}
        capacityBytes: {type: integer, format: int64}
        usedBytes: {type: integer, format: int64}
        promisedBytes: {type: integer, format: int64}
        leftBytes: {type: integer, format: int64}
    Filling:
      type: object
      required: [samples, seconds]
      properties:
        bytesPerDay: {type: [integer, 'null'], format: int64, description: Null until every node has a rate}
        daysUntilFull: {type: [number, 'null'], description: Until the first node is full; null if no node's usage is growing}
        node: {type: [integer, 'null'], description: The node that will be full first}
        samples: {type: integer, description: Number of samples behind the estimate}
        seconds: {type: integer, format: int64, description: The period that the samples cover}
    Loss:
      type: object
      required: [node, capacityBytes, leftBytes, unavailableGroups, lostGroups, problems]
      properties:
        node: {type: integer}
        capacityBytes: {type: integer, format: int64}
        leftBytes: {type: integer, format: int64, description: Free space after all replicas are rebuilt; negative if they do not fit}
        unavailableGroups: {type: integer, description: Groups that accept no writes until then}
        lostGroups: {type: integer, description: Groups whose only in-sync replica is on the node}
        problems: {type: array, items: {type: string}}
    LocalCapacity:
      type: object
      required: [node, capacityBytes, usedBytes, availableBytes, blocks, samples, seconds]
      properties:
        node: {type: integer}
        capacityBytes: {type: integer, format: int64}
        usedBytes: {type: integer, format: int64}
        availableBytes: {type: integer, format: int64, description: 'What hosts can still write, without the reserves'}
        blocks: {type: object, x-ashlar-keys: Integer, additionalProperties: {type: integer, format: int64}, description: Approximate number of blocks per pool}
        bytesPerDay: {type: [integer, 'null'], format: int64}
        samples: {type: integer}
        seconds: {type: integer, format: int64}
        deviceAvailableBytes: {type: [object, 'null'], additionalProperties: {type: integer, format: int64}, description: '`availableBytes` of each working device, by its id'}
        encoded: {type: [object, 'null'], x-ashlar-keys: Integer, additionalProperties: {$ref: '#/components/schemas/EncodedSpace'}, description: 'The stripes of the groups of which it is primary, by pool id'}
        deviceClasses: {type: [array, 'null'], items: {$ref: '#/components/schemas/ClassCapacity'}}
    Audit:
      type: object
      required: [index, time, address, node, action]
      properties:
        index: {type: integer, format: int64, description: Log index of the change}
        time: {type: string, format: date-time}
        user: {type: [string, 'null'], description: As claimed by the caller; not authenticated}
        address: {type: string, description: Source address of the request}
        node: {type: integer, description: The node that received the request}
        action: {type: string, description: Method and path}
        detail: {type: [string, 'null'], description: 'Query and body, without secrets'}
        token: {type: [string, 'null'], description: Name of the token that authenticated the request}
        summary: {type: [string, 'null'], description: The change in words; its wording may change}
    ClusterEvent:
      type: object
      required: [code, severity, subject, message, began]
      properties:
        code: {type: string, description: Of the health condition}
        severity: {type: string, enum: [WARNING, CRITICAL]}
        subject: {type: string}
        message: {type: string, description: As the condition was first reported}
        began: {type: string, format: date-time}
        ended: {type: [string, 'null'], format: date-time, description: Absent while it lasts}
    Health:
      type: string
      enum: [HEALTHY, DEGRADED, UNAVAILABLE]
    Status:
      type: object
      required: [cluster, target, health, respondent, inTouch, term, index, nodes, pools, placementGroups, volumes, space, warnings]
      properties:
        cluster: {type: string, format: uuid}
        target: {type: string, description: Name of the iSCSI target}
        health: {$ref: '#/components/schemas/Health'}
        respondent: {type: integer, description: The responding node}
        inTouch: {type: boolean, description: Whether it is in contact with a leader}
        leader: {type: [integer, 'null']}
        term: {type: integer, format: int64}
        index: {type: integer, format: int64, description: Log index of the view that this was read from}
        nodes: {type: array, items: {$ref: '#/components/schemas/Node'}}
        pools: {type: array, items: {$ref: '#/components/schemas/Pool'}}
        placementGroups: {$ref: '#/components/schemas/Groups'}
        volumes: {type: array, items: {$ref: '#/components/schemas/Volume'}}
        space: {$ref: '#/components/schemas/Space'}
        warnings: {type: array, items: {type: string}}
        jobs: {type: [array, 'null'], items: {$ref: '#/components/schemas/Job'}}
        lostLinks: {type: [array, 'null'], items: {$ref: '#/components/schemas/LostLink'}}
        formats: {anyOf: [{$ref: '#/components/schemas/Formats'}, {type: 'null'}]}
        copying: {anyOf: [{$ref: '#/components/schemas/Copying'}, {type: 'null'}]}
        subsystemNqn: {type: [string, 'null'], description: Name of the NVMe subsystem; absent if no node has an NVMe portal}
        highestNodeId: {type: [integer, 'null'], description: Includes removed nodes; a new node takes a higher id}
        failoverTimers: {type: [string, 'null'], description: 'Those that the responding node uses now: `fast` or `standard`'}
        healthStatus: {type: [string, 'null'], description: 'The status of `GET /v1/health`, whereas `health` is about I/O only; absent for the token of a project'}
        healthCodes: {type: [array, 'null'], items: {type: string}, description: 'Of the conditions that need attention, without those that follow from another'}
        name: {type: [string, 'null'], description: The name of the cluster; absent if it has none}
    Copying:
      type: object
      description: The remaining work of catch-ups, rebuilds, drains and rebalances. Sizes are estimates.
      required: [replicas, bytes, bytesLeft, bytesPerSecond]
      properties:
        replicas: {type: integer, description: Replicas that are missing or incomplete}
        bytes: {type: integer, format: int64, description: 'Their size, or what they have missed'}
        bytesLeft: {type: integer, format: int64}
        bytesPerSecond: {type: integer, format: int64, description: Over the last minute}
        secondsLeft: {type: [integer, 'null'], format: int64, description: At that rate}
        methods:
          type: [array, 'null']
          description: The replicas by how they catch up.
          items: {$ref: '#/components/schemas/CopyMethod'}
    CopyMethod:
      type: object
      description: How some replicas catch up, and why.
      required: [method, reason, replicas]
      properties:
        method: {type: string, description: 'One of log, record, comparison, rebuild and waiting'}
        reason: {type: string}
        replicas: {type: integer}
    Formats:
      type: object
      description: The active format version, and the versions of the formats that it stands for.
      required: [version, wire, state, device]
      properties:
        version: {type: integer}
        wire: {type: integer, description: Of the messages between nodes}
        state: {type: integer, description: Of the control state}
        device: {type: integer, description: Of the data disks}
    Build:
      type: object
      description: The software with which a node last registered, and the format versions that it supports.
      required: [software, oldestFormat, newestFormat]
      properties:
        software: {type: string}
        oldestFormat: {type: integer}
        newestFormat: {type: integer}
    NodeBuild:
      type: object
      required: [node, up]
      properties:
        node: {type: integer}
        up: {type: boolean}
        build: {anyOf: [{$ref: '#/components/schemas/Build'}, {type: 'null'}]}
    Phase:
      type: string
      description: >-
        CURRENT: all nodes run one build, and its newest formats are active. MIXED: they run different
        builds. READY_TO_FINALIZE: all support a newer format version than the active one.
      enum: [CURRENT, MIXED, READY_TO_FINALIZE]
    Upgrade:
      type: object
      required: [phase, formats, newestFormat, lacking, nodes]
      properties:
        phase: {$ref: '#/components/schemas/Phase'}
        formats: {$ref: '#/components/schemas/Formats'}
        newestFormat: {type: integer, description: The newest format version that any node supports}
        lacking: {type: array, items: {type: integer}, description: The nodes that do not support it}
        nodes: {type: array, items: {$ref: '#/components/schemas/NodeBuild'}}
        waiting: {anyOf: [{$ref: '#/components/schemas/Condition'}, {type: 'null'}], description: 'Present while this node serves no hosts, because the format version is too old'}
    Finalized:
      type: object
      required: [previous, active]
      properties:
        previous: {type: integer, description: The format version that was active}
        active: {type: integer}
    LostLink:
      type: object
      description: No traffic from one node reaches the other, although both are up.
      required: [from, to]
      properties:
        from: {type: integer}
        to: {type: integer}
    Groups:
      type: object
      required: [total, healthy, degraded, unavailable, reasons]
      properties:
        total: {type: integer}
        healthy: {type: integer}
        degraded: {type: integer}
        unavailable: {type: integer}
        reasons: {type: object, additionalProperties: {type: integer}, description: Why some groups are unhealthy}
    Space:
      type: object
      required: [capacityBytes, usedBytes]
      properties:
        capacityBytes: {type: integer, format: int64}
        usedBytes: {type: integer, format: int64}
    Node:
      type: object
      required: [id, up, inTouch, leader, incarnation, failureDomain, weight, voter, adminState, addresses, primaries, replicas, volumes, planned, leaving, devices]
      properties:
        id: {type: integer}
        up: {type: boolean, description: Whether its registered process currently responds}
        inTouch: {type: boolean}
        leader: {type: boolean}
        incarnation: {type: string, description: Incarnation number of its process}
        failureDomain: {type: string}
        weight: {type: integer, format: int64}
        voter: {type: boolean}
        adminState: {type: string, enum: [ACTIVE, CORDONED, DRAINING]}
        heir: {type: [integer, 'null'], description: The node that replaces it}
        addresses: {$ref: '#/components/schemas/Addresses'}
        primaries: {type: integer, description: Groups for which it is the primary}
        replicas: {type: integer, description: Groups that it is a member of}
        volumes: {type: integer, description: Volumes that it owns}
        planned: {type: integer, description: Groups that are planned for it}
        leaving: {type: integer, description: Groups that it is due to leave}
        obstacle: {type: [string, 'null'], description: Why it cannot be emptied}
        devices: {type: array, items: {$ref: '#/components/schemas/Device'}}
        links: {type: [array, 'null'], items: {$ref: '#/components/schemas/DataLink'}, description: Its outgoing data streams that are up}
        build: {anyOf: [{$ref: '#/components/schemas/Build'}, {type: 'null'}]}
        fragments: {type: [boolean, 'null'], description: 'True if it may have fragments of erasure-coded data, or absent'}
        witness: {type: [boolean, 'null'], description: 'True if it only votes, or absent'}
        site: {type: [string, 'null'], description: Absent if it is in none}
        maintenanceUntil: {type: [string, 'null'], format: date-time, description: When its maintenance expires; absent if it is in none}
    DataLink:
      type: object
      description: What carries a node's data stream to another node. Counts are since the node started.
      required: [to, transport, fallbacks, tcpBytes, ucxBytes]
      properties:
        to: {type: integer}
        transport: {type: string, enum: [tcp, ucx]}
        medium: {type: [string, 'null'], description: 'With UCX: shm (shared memory) or rdma'}
        reason: {type: [string, 'null'], description: Why it uses TCP although the node is configured for UCX}
        fallbacks: {type: integer, format: int64, description: How often it went back from UCX to TCP}
        tcpBytes: {type: integer, format: int64, description: Bytes of messages sent by TCP}
        ucxBytes: {type: integer, format: int64, description: Bytes of messages sent by UCX}
    Addresses:
      type: object
      required: [iscsi, data, liveness, raft, api, iscsiPortals, nvmePortals, nvmeRdmaPortals]
      properties:
        iscsi: {type: string, description: The first iSCSI portal}
        data: {type: string}
        liveness: {type: string}
        raft: {type: string}
        api: {type: string}
        nvme: {type: [string, 'null'], description: The first NVMe portal; absent if the node does not serve NVMe}
        iscsiPortals: {type: array, items: {type: string}, description: All iSCSI portals}
        nvmePortals: {type: array, items: {type: string}, description: All NVMe/TCP portals}
        nvmeRdmaPortals: {type: array, items: {type: string}, description: All NVMe/RDMA portals}
    Device:
      x-ashlar-builder: true
      type: object
      description: Null values are unknown, because the node does not respond.
      required: [id]
      properties:
        id: {type: string, format: uuid}
        capacityBytes: {type: [integer, 'null'], format: int64}
        usedBytes: {type: [integer, 'null'], format: int64}
        writable: {type: [boolean, 'null']}
        nearlyFull: {type: [boolean, 'null']}
        failure: {type: [string, 'null'], description: Why the device is no longer used}
        directory: {type: [string, 'null']}
        fileSystemUsedBytes: {type: [integer, 'null'], format: int64}
        fileSystemFreeBytes: {type: [integer, 'null'], format: int64}
        formerLayoutBytes: {type: [integer, 'null'], format: int64, description: Estimated bytes still to migrate from an older on-disk format}
        sizeBytes: {type: [integer, 'null'], format: int64, description: 'Size of its file system, or the configured limit; `capacityBytes` is the part that the device can use'}
        replicas: {type: [integer, 'null'], description: 'In-sync replicas on it; while it is draining, also those that catch up or are kept'}
        draining: {type: [boolean, 'null'], description: Whether its replicas move to the node's other devices}
        fragments: {type: [boolean, 'null'], description: 'True if it may have fragments of erasure-coded data, or absent'}
        deviceClass: {type: [string, 'null'], description: '`nvme`, `ssd` or `hdd`'}
        indexDirectory: {type: [string, 'null'], description: 'Where its index and journal are, if not in `directory`'}
        disks: {type: [array, 'null'], items: {$ref: '#/components/schemas/Disk'}, description: 'The disks that it is on; for a failed device, as last seen'}
        hasHeadroom: {type: [boolean, 'null'], description: 'Whether rebuilds, moves, encoding and decoding may write to it'}
        indexNearlyFull: {type: [boolean, 'null'], description: Of the disk of `indexDirectory`}
        indexFull: {type: [boolean, 'null'], description: Whether it refuses writes because that disk is full}
        foreign: {type: [boolean, 'null'], description: 'True if it belongs to another history than the cluster, or absent'}
    DeviceSettings:
      type: object
      additionalProperties: false
      properties:
        deviceClass: {type: [string, 'null'], description: '`nvme`, `ssd`, `hdd`, or `auto` for the configured or detected class'}
    HostSettings:
      type: object
      additionalProperties: false
      properties:
        site: {type: [string, 'null'], description: Empty for none}
    DeviceState:
      type: object
      additionalProperties: false
      properties:
        state: {type: [string, 'null'], enum: [ACTIVE, DRAINING, null]}
    ReplaceDevice:
      type: object
      additionalProperties: false
      properties:
        force: {type: [boolean, 'null'], description: Even if it holds the only up-to-date replica of some data}
        acceptLoss: {type: [array, 'null'], items: {type: string}, description: 'Required for a foreign device, whose data is then deleted: the names of its volumes. A final `*` matches any text'}
    DeviceReplaced:
      type: object
      required: [failed, device]
      properties:
        failed: {type: string, format: uuid}
        device: {type: string, format: uuid}
    Local:
      type: object
      required: [cluster, node, incarnation, inTouch, leader, ready, index, devices]
      properties:
        cluster: {type: string, format: uuid}
        node: {type: integer}
        incarnation: {type: string}
        inTouch: {type: boolean}
        leader: {type: boolean}
        ready: {type: boolean, description: Whether it serves hosts}
        index: {type: integer, format: int64}
        devices: {type: array, items: {$ref: '#/components/schemas/Device'}}
        scrub: {anyOf: [{$ref: '#/components/schemas/NodeScrub'}, {type: 'null'}]}
        keys: {anyOf: [{$ref: '#/components/schemas/NodeKeys'}, {type: 'null'}]}
        lostLinks: {type: [array, 'null'], items: {$ref: '#/components/schemas/LostLink'}}
        stalled: {type: [array, 'null'], items: {type: string}, description: Its components that make no progress}
        links: {type: [array, 'null'], items: {$ref: '#/components/schemas/DataLink'}, description: Its outgoing data streams that are up}
        conditions: {type: [array, 'null'], items: {$ref: '#/components/schemas/Condition'}, description: Health conditions that only it can see}
        wallMillis: {type: [integer, 'null'], format: int64, description: 'Its clock, in milliseconds since 1970'}
        canVote: {type: [boolean, 'null'], description: Whether it votes in the control plane now}
        copying: {anyOf: [{$ref: '#/components/schemas/Copying'}, {type: 'null'}]}
        encoded: {type: [object, 'null'], x-ashlar-keys: Integer, additionalProperties: {$ref: '#/components/schemas/EncodedSpace'}, description: 'The stripes of the groups of which it is primary, by pool id'}
        clusterName: {type: [string, 'null']}
    HealthReport:
      type: object
      required: [status, conditions, mutes]
      properties:
        status: {type: string, enum: [OK, WARNING, CRITICAL], description: The highest severity that is not muted}
        conditions: {type: array, items: {$ref: '#/components/schemas/Condition'}, description: The most severe first}
        mutes: {type: array, items: {$ref: '#/components/schemas/Mute'}}
        failuresSurvived: {type: [object, 'null'], additionalProperties: {type: integer}, description: 'For each erasure-coded pool, how many more failure domains may be lost without losing data; negative if some is unavailable'}
        unmutable: {type: [array, 'null'], items: {type: string}, description: The codes that cannot be muted now}
    Condition:
      x-ashlar-builder: true
      type: object
      required: [code, severity, subject, message, effect, remedy]
      properties:
        code: {type: string, description: 'For example `NODE_DOWN`'}
        severity: {type: string, enum: [INFO, WARNING, CRITICAL]}
        subject: {type: string, description: '`cluster`, or a kind and a name, for example `node/2`'}
        message: {type: string, description: What is wrong}
        effect: {type: string}
        remedy: {type: string}
        mutedUntil: {type: [string, 'null'], format: date-time}
        cause: {type: [string, 'null'], description: 'The code and subject of the condition that it follows from, for example `NODE_DOWN node/2`'}
    Mute:
      type: object
      required: [code, until]
      properties:
        code: {type: string}
        subject: {type: [string, 'null'], description: Absent if it covers all subjects}
        until: {type: string, format: date-time}
    SetMute:
      type: object
      additionalProperties: false
      properties:
        subject: {type: [string, 'null'], description: All subjects if absent}
        seconds: {type: [integer, 'null'], format: int64, description: How long; at most 365 days}
    NodeKeys:
      type: object
      required: [ids]
      properties:
        ids: {type: array, items: {type: string}, description: 'Cluster keys that the node has, newest last'}
        problem: {type: [string, 'null'], description: What is wrong with its key file}
    Key:
      type: object
      required: [id, nodes, volumes, hosts]
      properties:
        id: {type: string}
        nodes: {type: array, items: {type: integer}, description: Responding nodes that have the key}
        volumes: {type: integer, description: Volumes whose keys it encrypts}
        hosts: {type: integer, description: Hosts whose secrets it encrypts}
        repositories: {type: [integer, 'null'], description: Backup repositories whose secrets it encrypts}
        peers: {type: [integer, 'null'], description: Mirror peers whose tokens it encrypts}
        channels: {type: [integer, 'null'], description: Notification channels whose settings it encrypts}
        providers: {type: [integer, 'null'], description: 1 if it encrypts the client secret of single sign-on}
    Token:
      type: object
      required: [name, role, created]
      properties:
        name: {type: string}
        role: {type: string, enum: [admin, operator, viewer]}
        created: {type: string, format: date-time}
        expires: {type: [string, 'null'], format: date-time}
        createdBy: {type: [string, 'null'], description: 'The token that created it, or that one''s creator after a revocation; absent if unknown'}
        project: {type: [string, 'null'], description: The project that the token is limited to}
    Identity:
      type: object
      required: [role]
      properties:
        role: {type: string, enum: [admin, operator, viewer], description: Every caller of an open API is an admin}
        token: {type: [string, 'null'], description: The token's name; absent if the API is open}
        project: {type: [string, 'null'], description: The project that the token is limited to}
    Project:
      type: object
      required: [name, quotas, used, trashed]
      properties:
        name: {type: string}
        quotas: {$ref: '#/components/schemas/Quotas'}
        used: {$ref: '#/components/schemas/ProjectUsage'}
        trashed: {$ref: '#/components/schemas/ProjectUsage'}
        warning: {type: [string, 'null'], description: What its quotas do not prevent}
    Quotas:
      type: object
      description: An absent quota is unlimited. A change that would exceed one fails with quota_exceeded.
      additionalProperties: false
      properties:
        bytes: {type: [integer, 'null'], format: int64, description: Sum of the volumes' sizes}
        volumes: {type: [integer, 'null'], format: int64}
        snapshots: {type: [integer, 'null'], format: int64}
        hosts: {type: [integer, 'null'], format: int64}
        snapshotBytes: {type: [integer, 'null'], format: int64, description: Sum of the snapshots' sizes}
        lockSeconds: {type: [integer, 'null'], format: int64, description: The longest lock of a snapshot}
    ProjectUsage:
      type: object
      required: [bytes, volumes, snapshots, hosts]
      properties:
        bytes: {type: integer, format: int64, description: Sum of the volumes' sizes}
        volumes: {type: integer, format: int64}
        snapshots: {type: integer, format: int64}
        hosts: {type: integer, format: int64}
        snapshotBytes: {type: [integer, 'null'], format: int64, description: Sum of the snapshots' sizes}
    CreateProject:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null'], description: Required}
        quotas: {anyOf: [{$ref: '#/components/schemas/Quotas'}, {type: 'null'}]}
    CreateToken:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null'], description: Required. Shown in the audit log}
        role: {type: [string, 'null'], description: 'Required: admin, operator or viewer'}
        lifetimeSeconds: {type: [integer, 'null'], format: int64, description: The token does not expire if absent}
        project: {type: [string, 'null'], description: 'Limits an operator or viewer to this project; the token''s name becomes PROJECT:NAME'}
    NewToken:
      type: object
      x-ashlar-secret: true
      required: [token, secret, caFingerprint]
      properties:
        token: {$ref: '#/components/schemas/Token'}
        secret: {type: string, description: 'For the header `Authorization: Bearer SECRET`'}
        caFingerprint: {type: string, description: SHA-256 of the cluster's CA certificate}
    CreateJoinToken:
      type: object
      additionalProperties: false
      properties:
        lifetimeSeconds: {type: [integer, 'null'], format: int64, description: 'Up to 7 days; an hour if absent'}
        witness: {type: [boolean, 'null'], description: True for a token with which only a witness can join}
    Backup:
      type: object
      required: [cluster, index, saved, current, contents]
      properties:
        cluster: {type: string, format: uuid}
        index: {type: integer, format: int64, description: Its position in the Raft log}
        saved: {type: string, format: date-time}
        current: {type: boolean, description: Whether a leader has confirmed that it is the newest state}
        contents: {type: string, description: 'The file, in Base64; the command prints it empty'}
    RecoveryStep:
      x-ashlar-builder: true
      type: object
      additionalProperties: false
      properties:
        step: {type: [string, 'null'], description: '`inventory`, `survey`, `stamp`, `begin` or `end`'}
        cluster: {type: [string, 'null'], format: uuid}
        run: {type: [string, 'null'], format: uuid, description: The same in all steps of one command}
        stopCluster: {type: [boolean, 'null'], description: Whether the node stops although it has a leader}
        devices: {type: [array, 'null'], items: {type: string, format: uuid}, description: All that take part}
        generation: {type: [integer, 'null'], format: int64}
        founder: {type: [integer, 'null'], description: The node that begins the generation}
        founderRaft: {type: [string, 'null'], description: Its Raft address}
    RecoveryStatus:
      type: object
      required: [open, held]
      properties:
        recovered: {type: [string, 'null'], format: date-time, description: When the last recovery ran; null if there was none}
        stateSaved: {type: [string, 'null'], format: date-time, description: When the state that it started from was saved}
        open: {type: boolean, description: Whether it waits to be finished; no space is freed until then}
        held: {type: array, items: {$ref: '#/components/schemas/HeldVolume'}}
    HeldVolume:
      type: object
      required: [volume, reasons]
      properties:
        volume: {type: string}
        reasons: {type: array, items: {$ref: '#/components/schemas/HoldReason'}}
    HoldReason:
      type: object
      required: [code, message]
      properties:
        code: {type: string, description: '`OLD_STATE`, `NEWER_LAYERS`, `GROWN`, `MOVED`, `MOVING`, `IN_UNKNOWN_POOL`, `IMPORTING`, `UNKNOWN`, `LOST_WRITES` or `RESTORED`'}
        message: {type: string}
    ReleaseVolumes:
      type: object
      properties:
        volumes: {type: [array, 'null'], items: {type: string}, description: Their names}
        all: {type: [boolean, 'null'], description: Instead of names}
    NewJoinToken:
      type: object
      x-ashlar-secret: true
      required: [secret, expires]
      properties:
        secret: {type: string, description: "Includes the issuing node's address and the CA's fingerprint"}
        expires: {type: string, format: date-time}
        id: {type: [string, 'null'], description: Names it in lists and in the audit log}
    IssuedJoinToken:
      type: object
      required: [id, node, createdBy, created, expires]
      properties:
        id: {type: string}
        node: {type: integer, description: The node that issued it}
        createdBy: {type: string, description: The token that created it}
        created: {type: string, format: date-time}
        expires: {type: string, format: date-time}
    JoinTokenList:
      type: object
      required: [tokens, silent]
      properties:
        tokens: {type: array, items: {$ref: '#/components/schemas/IssuedJoinToken'}}
        silent: {type: array, items: {type: integer}, description: 'Nodes that did not answer, or run older software; their tokens are missing'}
    RaftMember:
      type: object
      required: [node, raft, voter]
      properties:
        node: {type: integer}
        raft: {type: string, description: Its Raft address}
        voter: {type: boolean}
    JoinOutline:
      type: object
      required: [cluster, founded, configuredVoters, nodes, highestId]
      properties:
        cluster: {type: string, format: uuid}
        founded: {type: boolean, description: Whether all first voters have registered}
        configuredVoters: {type: array, items: {$ref: '#/components/schemas/RaftMember'}, description: From this node's configuration}
        nodes: {type: array, items: {$ref: '#/components/schemas/RaftMember'}, description: The registered nodes}
        highestId: {type: integer, description: 'Of the nodes that have registered or joined, or were removed'}
        formatVersion: {type: [integer, 'null'], description: The active format version of a founded cluster}
        clusterKeysSha256: {type: [string, 'null'], description: "Of the key file that a join returns, so that a node can compare its own beforehand"}
    Join:
      type: object
      additionalProperties: false
      properties:
        node: {type: [integer, 'null'], description: Required}
        address: {type: [string, 'null'], description: Required. IP address of the node's API}
        publicKey: {type: [string, 'null'], description: 'Required. An EC key, in PEM'}
        replace: {type: [boolean, 'null'], description: 'Accept an id that is in use, and revoke its former key'}
        witness: {type: [boolean, 'null'], description: 'True for a witness, which gets no cluster keys'}
        names: {type: [array, 'null'], items: {type: string}, description: 'Up to 64 further DNS names and IP addresses for the certificate'}
    Joined:
      type: object
      x-ashlar-secret: true
      required: [certificate, caCertificate, caKey]
      properties:
        certificate: {type: string, description: In PEM}
        caCertificate: {type: string, description: In PEM}
        caKey: {type: string, description: 'In PEM; a server signs its own renewals. Empty for a witness'}
        clusterKeys: {type: [string, 'null'], description: The text of the key file}
    RenewWitnessCertificate:
      type: object
      additionalProperties: false
      properties:
        node: {type: [integer, 'null'], description: Required}
        publicKey: {type: [string, 'null'], description: 'Required. The key with which it joined, in PEM'}
        certificate: {type: [string, 'null'], description: 'Its last certificate, in PEM; it may have expired'}
        lifetimeSeconds: {type: [integer, 'null'], format: int64, description: "Required. Cut to 90 days, or to the server's own lifetime if that is longer"}
    WitnessCertificate:
      type: object
      required: [certificate]
      properties:
        certificate: {type: string, description: In PEM}
    StreamKey:
      type: object
      x-ashlar-secret: true
      required: [key, sealed, secret]
      properties:
        key: {type: string, description: Id of the cluster key that wraps it}
        sealed: {type: string, description: "The wrapped key for the stream's header, in Base64"}
        secret: {type: string, description: 'The key itself, 32 bytes in Base64'}
    OpenStreamKey:
      type: object
      additionalProperties: false
      properties:
        key: {type: [string, 'null'], description: Id of a cluster key}
        sealed: {type: [string, 'null'], description: 'As in StreamKey'}
    KeysRotated:
      type: object
      required: [key, volumes, hosts]
      properties:
        key: {type: string}
        volumes: {type: integer, description: Volumes whose keys were encrypted with another cluster key}
        hosts: {type: integer, description: 'Hosts whose secrets were encrypted with another cluster key, or unencrypted'}
    NodeScrub:
      type: object
      required: [groups, running, waiting, lightDone, deepDone, chunks, bytes, damaged, repaired, inconsistent, unrecoverable, problems]
      properties:
        groups: {type: integer, description: Groups for which the node is the primary}
        running: {type: integer}
        waiting: {type: integer}
        lightDone: {type: integer}
        oldestLightSeconds: {type: [integer, 'null'], format: int64}
        deepDone: {type: integer}
        oldestDeepSeconds: {type: [integer, 'null'], format: int64}
        chunks: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        damaged: {type: integer, format: int64}
        repaired: {type: integer, format: int64}
        inconsistent: {type: integer, format: int64, description: Blocks whose intact replicas differed; this must never happen}
        unrecoverable: {type: array, items: {$ref: '#/components/schemas/Lost'}}
        problems: {type: object, additionalProperties: {type: integer}}
        scrubbed: {type: [object, 'null'], additionalProperties: {$ref: '#/components/schemas/Scrubbed'}}
    Scrubbed:
      type: object
      properties:
        lightSeconds: {type: [integer, 'null'], format: int64}
        deepSeconds: {type: [integer, 'null'], format: int64}
    Lost:
      type: object
      required: [volume, offset, bytes]
      properties:
        volume: {type: string}
        offset: {type: integer, format: int64}
        bytes: {type: integer}
    ScrubState:
      type: object
      required: [running, groups, nodes]
      properties:
        running: {type: boolean}
        groups: {type: integer}
        nodes: {type: object, x-ashlar-keys: Integer, additionalProperties: {$ref: '#/components/schemas/NodeScrub'}}
    Job:
      type: object
      required: [id, kind, state, done, total, unit, started, startedBy]
      properties:
        id: {type: integer, format: int64}
        kind: {type: string, description: 'DRAIN, REBUILD, REBALANCE, SCRUB, FLATTEN or MOVE_POOL; more may be added'}
        node: {type: [integer, 'null']}
        volume: {type: [string, 'null']}
        deep: {type: [boolean, 'null']}
        pool: {type: [string, 'null'], description: 'For MOVE_POOL: the destination pool'}
        state: {type: string, enum: [RUNNING, PAUSED, CANCELLED, DONE, FAILED]}
        note: {type: [string, 'null'], description: 'Why the job is not making progress, or how it ended'}
        done: {type: integer, format: int64}
        total: {type: integer, format: int64}
        unit: {type: string}
        started: {type: string, format: date-time}
        startedBy: {type: string}
        ended: {type: [string, 'null'], format: date-time}
        endedBy: {type: [string, 'null']}
    StartJob:
      type: object
      additionalProperties: false
      properties:
        kind: {type: [string, 'null'], description: 'DRAIN, REBUILD, REBALANCE, SCRUB, FLATTEN or MOVE_POOL'}
        node: {type: [integer, 'null'], description: For DRAIN and REBUILD}
        volume: {type: [string, 'null'], description: 'For SCRUB, all if absent; for FLATTEN and MOVE_POOL'}
        deep: {type: [boolean, 'null'], description: 'For SCRUB: read every block of every replica'}
        pool: {type: [string, 'null'], description: 'For MOVE_POOL: the destination pool'}
    Settings:
      type: object
      additionalProperties: false
      properties:
        awaySeconds: {type: [integer, 'null'], format: int64, description: How long a node can be down before its replicas are rebuilt elsewhere}
        movesPerNode: {type: [integer, 'null'], description: Maximum number of groups that a node receives or sends at a time}
        rebalance: {type: [boolean, 'null'], description: Whether data is rebalanced automatically}
        copyBytesPerSecondMin: {type: [integer, 'null'], format: int64}
        copyBytesPerSecondMax: {type: [integer, 'null'], format: int64}
        explicitAlua: {type: [boolean, 'null'], description: Whether hosts may also move volumes}
        trashSeconds: {type: [integer, 'null'], format: int64, description: How long volumes deleted from now on can be restored; 0 disables the trash}
        voters: {type: [integer, 'null'], description: 'How many nodes vote in Raft: 1, 3, 5 or 7; 0 for three, or as many as vote already'}
        preferredSite: {type: [string, 'null'], description: 'The site that continues if only the link between two sites fails; empty for the first by name'}
        failover: {type: [string, 'null'], description: 'The failover timers: `fast`, `standard`, or `auto` for the fast ones while pauses and round trips are short'}
        name: {type: [string, 'null'], description: 'The name of the cluster in notifications and the console; empty for none'}
    Pool:
      type: object
      required: [id, name, placementGroups, replicas, inSyncMin, compression, volumes]
      properties:
        id: {type: integer}
        name: {type: string}
        placementGroups: {type: integer}
        replicas: {type: integer}
        inSyncMin: {type: integer, description: A group with fewer in-sync replicas accepts no writes}
        inSyncMinWanted: {type: [integer, 'null'], description: A higher minimum that applies once every group has that many replicas}
        compression: {type: string, enum: [none, lz4], description: Applies to future writes}
        volumes: {type: integer}
        qos: {anyOf: [{$ref: '#/components/schemas/Qos'}, {type: 'null'}]}
        coding: {anyOf: [{$ref: '#/components/schemas/PoolCoding'}, {type: 'null'}], description: Absent if all its data is replicated}
        layout: {anyOf: [{$ref: '#/components/schemas/PoolLayout'}, {type: 'null'}], description: Absent if it may use any node and device}
        latencyTargetMicros: {type: [integer, 'null'], format: int64, description: 'Absent if it has none'}
    PoolCoding:
      type: object
      required: [coldSeconds, groupsLeft]
      properties:
        code: {type: [string, 'null'], description: 'Such as `4+2`; absent while the pool is being decoded'}
        coldSeconds: {type: integer, format: int64, description: How long data must be unchanged before it is encoded}
        groupsLeft: {type: integer, description: Placement groups that have yet to adapt their stripes to the code and the devices}
    EncodedSpace:
      type: object
      description: What stripes hold. It is too low for a while after a group has changed its primary.
      required: [liveBytes, deadBytes, fragmentBytes]
      properties:
        liveBytes: {type: integer, format: int64, description: 'Data that a volume, snapshot or clone reads'}
        deadBytes: {type: integer, format: int64, description: Overwritten or deleted data whose stripes are not rewritten yet}
        fragmentBytes: {type: integer, format: int64, description: 'All fragments, with parity, before compression'}
    Qos:
      type: object
      description: Absent values are unlimited.
      additionalProperties: false
      properties:
        iops: {type: [integer, 'null'], format: int64, description: 'Commands per second, at least 10'}
        bytesPerSecond: {type: [integer, 'null'], format: int64, description: 'Bandwidth, at least 1 MiB per second'}
        burstSeconds: {type: [integer, 'null'], format: int64, description: 'Unused quota accumulates for this long, and may be used in a burst'}
    Activity:
      type: object
      required: [seconds, nodes, volumes]
      properties:
        seconds: {type: integer, description: Length of the measurement interval}
        nodes: {type: array, items: {$ref: '#/components/schemas/NodeActivity'}, description: The nodes that responded}
        volumes: {type: array, items: {$ref: '#/components/schemas/VolumeActivity'}}
    NodeActivity:
      type: object
      description: A node's I/O as the owner of volumes.
      required: [node, queueDepth, reads, writes, others]
      properties:
        node: {type: integer}
        queueDepth: {type: integer}
        reads: {$ref: '#/components/schemas/IoActivity'}
        writes: {$ref: '#/components/schemas/IoActivity'}
        others: {$ref: '#/components/schemas/IoActivity'}
    VolumeActivity:
      type: object
      required: [volume, owner, queueDepth, reads, writes, others]
      properties:
        volume: {type: string}
        owner: {type: integer}
        queueDepth: {type: integer, description: Command parts outstanding at the owner at the end of the interval}
        reads: {$ref: '#/components/schemas/IoActivity'}
        writes: {$ref: '#/components/schemas/IoActivity'}
        others: {$ref: '#/components/schemas/IoActivity'}
        unmeasured: {type: [boolean, 'null'], description: 'True if its owner did not answer or has restarted, so that the rates are too low; or absent'}
    IoActivity:
      type: object
      description: >-
        Latencies are measured at the volume's owner, accurate to 7 %; null if there were no
        commands.
      required: [perSecond, bytesPerSecond, operations, bytes]
      properties:
        perSecond: {type: number}
        bytesPerSecond: {type: number}
        meanMillis: {type: [number, 'null']}
        p50Millis: {type: [number, 'null']}
        p90Millis: {type: [number, 'null']}
        p99Millis: {type: [number, 'null']}
        p999Millis: {type: [number, 'null']}
        operations: {type: integer, format: int64, description: Total since the responding nodes started}
        bytes: {type: integer, format: int64}
        stages: {anyOf: [{$ref: '#/components/schemas/Stages'}, {type: 'null'}]}
    Stages:
      type: object
      description: The mean command's latency by stage, in order
      required: [hostDataMillis, forwardingMillis, admissionMillis, networkMillis, groupMillis, deviceMillis, copiesMillis]
      properties:
        hostDataMillis: {type: number, description: Receiving the write data from the host}
        forwardingMillis: {type: number, description: To the volume's owner and back}
        admissionMillis: {type: number, description: 'Waiting for admission at the owner: ordering, QoS limits, fencing'}
        networkMillis: {type: number, description: From the owner to the placement group and back}
        groupMillis: {type: number, description: 'At the group, excluding the next two stages'}
        deviceMillis: {type: number, description: I/O on the device of the member that received the request}
        copiesMillis: {type: number, description: From then until all other members had stored it}
    IoHistory:
      type: object
      required: [from, to, stepSeconds, points, warnings]
      properties:
        from: {type: string, format: date-time, description: Start of the first step}
        to: {type: string, format: date-time, description: End of the last step}
        stepSeconds: {type: integer}
        points: {type: array, items: {$ref: '#/components/schemas/IoPoint'}, description: Oldest first}
        warnings: {type: array, items: {type: string}, description: Why points may be missing}
    IoPoint:
      type: object
      description: Means over the known minutes of a step.
      required: [time, minutes, reads, writes]
      properties:
        time: {type: string, format: date-time, description: Start of the step}
        minutes: {type: integer, description: How many of its minutes are known}
        reads: {$ref: '#/components/schemas/IoRates'}
        writes: {$ref: '#/components/schemas/IoRates'}
    IoRates:
      type: object
      required: [perSecond, bytesPerSecond]
      properties:
        perSecond: {type: number}
        bytesPerSecond: {type: number}
        meanMillis: {type: [number, 'null'], description: Latency at the owner; null if there were no commands}
    CapacityHistory:
      type: object
      required: [from, to, stepSeconds, points, warnings]
      properties:
        from: {type: string, format: date-time, description: Start of the first step}
        to: {type: string, format: date-time, description: End of the last step}
        stepSeconds: {type: integer}
        points: {type: array, items: {$ref: '#/components/schemas/CapacityPoint'}, description: Oldest first}
        warnings: {type: array, items: {type: string}, description: Why points may be missing}
    CapacityPoint:
      type: object
      description: Means over the known minutes of a step.
      required: [time, minutes, usedBytes, capacityBytes]
      properties:
        time: {type: string, format: date-time, description: Start of the step}
        minutes: {type: integer, description: How many of its minutes are known}
        usedBytes: {type: integer, format: int64}
        capacityBytes: {type: integer, format: int64}
    LocalHistory:
      type: object
      required: [steps]
      properties:
        steps: {type: array, items: {$ref: '#/components/schemas/HistorySums'}}
        problem: {type: [string, 'null'], description: Why the node cannot write or read its history}
    HistorySums:
      type: object
      required: [seconds, sums]
      properties:
        seconds: {type: integer, format: int64, description: 'Start of the step, since 1970'}
        sums: {type: array, items: {type: integer, format: int64}, description: 'The number of known minutes, then the sums of their values'}
    Protection:
      type: object
      required: [now, snapshots, schedules, backups]
      properties:
        now: {type: string, format: date-time, description: The node's time}
        snapshots: {type: integer, description: 'How many it has, without the temporary ones of backups and mirrors'}
        lastSnapshot: {type: [string, 'null'], description: Name of the newest of these}
        lastSnapshotTime: {type: [string, 'null'], format: date-time}
        schedules: {type: array, items: {type: string}, description: The schedules that it is in}
        backups: {type: array, items: {$ref: '#/components/schemas/BackupProtection'}, description: 'One for each policy that has it now, or had it in its newest backup'}
        mirror: {anyOf: [{$ref: '#/components/schemas/MirrorProtection'}, {type: 'null'}]}
    BackupProtection:
      type: object
      required: [state]
      properties:
        policy: {type: [string, 'null']}
        repository: {type: [string, 'null']}
        state: {type: string, description: '`ok`, `waiting` for its first backup, `overdue`, `failed`, `damaged` (the newest backup), or `excluded` from further backups'}
        time: {type: [string, 'null'], format: date-time, description: "Of the policy's newest backup; null if that lacks this volume"}
    MirrorProtection:
      type: object
      required: [name, role, state]
      properties:
        name: {type: string}
        peer: {type: [string, 'null']}
        role: {type: string, description: As in MirrorStatus}
        state: {type: string, description: As in MirrorStatus}
        recoveryPoint: {type: [string, 'null'], format: date-time, description: 'Of the newest point on both clusters; null if that lacks this volume'}
    OwnerCounts:
      type: object
      required: [node, incarnation, nanos, volumes]
      properties:
        node: {type: integer}
        incarnation: {type: string, description: A new incarnation restarts the counters at 0}
        nanos: {type: integer, format: int64, description: "Time of the sample, on the process's own clock"}
        volumes: {type: array, items: {$ref: '#/components/schemas/VolumeCounts'}}
    VolumeCounts:
      type: object
      required: [volume, queueDepth, reads, writes, others, stages]
      properties:
        volume: {type: integer, format: int64, description: The volume's id}
        queueDepth: {type: integer}
        reads: {$ref: '#/components/schemas/IoCounts'}
        writes: {$ref: '#/components/schemas/IoCounts'}
        others: {$ref: '#/components/schemas/IoCounts'}
        stages: {type: array, items: {type: integer, format: int64}, description: Total times at this node}
    IoCounts:
      type: object
      required: [bytes, nanos, buckets]
      properties:
        bytes: {type: integer, format: int64}
        nanos: {type: integer, format: int64, description: Total latency at the owner}
        buckets: {type: array, items: {type: integer, format: int64}, description: Pairs of a bucket number and its count}
    PoolLayout:
      type: object
      required: [sites, misplacedGroups]
      properties:
        sites: {type: array, items: {type: string}, description: 'Empty for any nodes. Two sites each have half of the replicas, and the first has the primaries'}
        deviceClass: {type: [string, 'null'], description: Of the devices for its replicas; absent for any}
        fragmentClass: {type: [string, 'null'], description: Of the devices for its fragments; absent for that of its replicas}
        misplacedGroups: {type: integer, description: Groups with a replica that has yet to move into this layout}
    CreatePool:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null']}
        placementGroups: {type: [integer, 'null'], description: 'A power of two; 64 if absent'}
        replicas: {type: [integer, 'null'], description: 'If absent, 3; on two servers with a witness 2; in two sites 4, or 2 if one has a single failure domain'}
        inSyncMin: {type: [integer, 'null'], description: 'If absent, one less than replicas, and at least 1; in two sites, half'}
        compression: {type: [string, 'null'], description: 'lz4 or none; none if absent'}
        sites: {type: [array, 'null'], items: {type: string}, description: 'One site, two, or empty for any nodes. If absent, both sites of a cluster that has two'}
        deviceClass: {type: [string, 'null'], description: '`nvme`, `ssd`, `hdd` or `any`'}
    PoolSettings:
      x-ashlar-builder: true
      type: object
      additionalProperties: false
      properties:
        compression: {type: [string, 'null'], description: 'lz4 or none'}
        placementGroups: {type: [integer, 'null'], description: 'A higher power of two, up to 16384'}
        replicas: {type: [integer, 'null'], description: '1 to 5, and at most the number of failure domains'}
        inSyncMin: {type: [integer, 'null'], description: 'Default beside replicas: one less than that, and at least 1'}
        code: {type: [string, 'null'], description: 'The erasure code for cold data: `4+2`, `2+2`, `2+1`, or `none` to decode'}
        coldSeconds: {type: [integer, 'null'], format: int64, description: How long data must be unchanged before it is encoded; at first an hour}
        force: {type: [boolean, 'null'], description: Accept a code and replicas that survive different numbers of failures}
        sites: {type: [array, 'null'], items: {type: string}, description: 'One site, two, or empty for any nodes'}
        deviceClass: {type: [string, 'null'], description: 'For its replicas: `nvme`, `ssd`, `hdd` or `any`'}
        fragmentClass: {type: [string, 'null'], description: 'For its fragments: `nvme`, `ssd`, `hdd`, or `same` as for its replicas'}
    Group:
      type: object
      required: [id, health, epoch, primary, members, targets]
      properties:
        id: {type: string, description: POOL.INDEX}
        health: {$ref: '#/components/schemas/Health'}
        reason: {type: [string, 'null']}
        epoch: {type: integer, format: int64}
        primary: {type: integer}
        members: {type: array, items: {type: integer}}
        targets: {type: array, items: {type: integer}}
    Digests:
      type: object
      required: [node, placementGroup, chunks]
      properties:
        node: {type: integer}
        placementGroup: {type: string}
        chunks: {type: array, items: {$ref: '#/components/schemas/ChunkDigest'}}
        next: {type: [string, 'null'], description: Cursor for the next page}
    ChunkDigest:
      type: object
      required: [chunk, digest]
      properties:
        chunk: {type: string}
        digest: {type: string, pattern: '^[0-9a-f]{16}$'}
        blocks: {type: [integer, 'null'], description: 'Number of stored 4 KiB blocks, if requested'}
    Volume:
      x-ashlar-builder: true
      type: object
      required: [id, name, pool, bytes, chunkBytes, logicalBlockBytes, identity, health, owner, accessEpoch, mappings, chunks, primaries]
      properties:
        id: {type: integer, format: int64}
        name: {type: string}
        pool: {type: string}
        bytes: {type: integer, format: int64}
        chunkBytes: {type: integer}
        logicalBlockBytes: {type: integer, description: 512 or 4096}
        identity: {type: string, format: uuid, description: The identifier that hosts see}
        health: {$ref: '#/components/schemas/Health'}
        owner: {type: integer, description: The node that admits I/O}
        accessEpoch: {type: integer, format: int64}
        anyHostLun: {type: [integer, 'null'], description: LUN under which every host sees it}
        anyHostReadOnly: {type: [boolean, 'null'], description: 'True if the mapping to every host is read-only, or absent'}
        mappings: {type: array, items: {$ref: '#/components/schemas/Mapping'}}
        chunks: {type: integer, format: int64}
        primaries: {type: object, x-ashlar-keys: Integer, additionalProperties: {type: integer, format: int64}, description: Number of chunks whose primary is on each node}
        refused: {type: [integer, 'null'], format: int64, description: Late command parts that owners refused}
        reservations: {anyOf: [{$ref: '#/components/schemas/Reservations'}, {type: 'null'}]}
        labels: {type: [object, 'null'], additionalProperties: {type: string}}
        qos: {anyOf: [{$ref: '#/components/schemas/Qos'}, {type: 'null'}]}
        imported: {type: [integer, 'null'], format: int64, description: Import progress in bytes; no host can use the volume until the import ends. Null if there is no import}
        standbyOf: {type: [string, 'null'], description: 'The mirror that hides it from hosts, because this cluster is not the source'}
        encrypted: {type: [boolean, 'null'], description: The volume is encrypted at rest; absent otherwise}
        durability: {type: [string, 'null'], enum: [replicated, null], description: Writes are acknowledged before they are on stable storage; absent otherwise}
        writeProtectedBy: {type: [string, 'null'], description: Initiator port of the host that write-protected the volume; absent if none did}
        usedBytes: {type: [integer, 'null'], format: int64, description: 'The stored data that it reads, including that of its origin; only the ashlar command adds it'}
        origin: {type: [string, 'null'], format: uuid, description: 'For a clone: the id of its snapshot, or the identity of its volume. Absent if it is not recorded'}
        wwn: {type: [string, 'null'], description: 'The NAA identifier that SCSI hosts see, as 32 hexadecimal digits'}
        priority: {anyOf: [{$ref: '#/components/schemas/Priority'}, {type: 'null'}]}
        notes: {type: [array, 'null'], items: {type: string}, description: 'Only in the response to a creation, clone, rename or restore: what has not carried over, each with its remedy'}
    Snapshot:
      type: object
      required: [volume, name, id, bytes, created, isProtected, clones]
      properties:
        volume: {type: string}
        name: {type: string}
        id: {type: string, format: uuid, description: Identifies the contents; preserved by imports}
        bytes: {type: integer, format: int64, description: The volume's size when the snapshot was taken}
        created: {type: string, format: date-time}
        isProtected: {type: boolean, description: A protected snapshot cannot be deleted until it is unprotected}
        clones: {type: array, items: {type: string}, description: Volumes that depend on it}
        ownBytes: {type: [integer, 'null'], format: int64, description: What deleting it would free; only the ashlar command adds it}
        volumeIdentity: {type: [string, 'null'], format: uuid, description: 'If that volume was deleted with defer, the field volume is id:IDENTITY'}
        labels: {type: [object, 'null'], additionalProperties: {type: string}}
        lockedUntil: {type: [string, 'null'], format: date-time, description: The lock lasts at least until then}
    Usage:
      type: object
      required: [pools, volumes, snapshots, ageSeconds, isEstimate]
      properties:
        pools: {type: array, items: {$ref: '#/components/schemas/PoolUsage'}, description: 'Empty for one volume, and for the token of a project'}
        volumes: {type: array, items: {$ref: '#/components/schemas/VolumeUsage'}, description: 'Includes those in the trash, and deleted ones that are kept for snapshots or clones'}
        snapshots: {type: array, items: {$ref: '#/components/schemas/SnapshotUsage'}, description: Empty unless they were asked for}
        ageSeconds: {type: integer, format: int64, description: 'Changes within this time may be missing; 0 if none is'}
        isEstimate: {type: boolean, description: 'Whether some placement groups are not counted yet, or their primaries do not answer. The others are then extrapolated'}
    PoolUsage:
      type: object
      required: [name, dataBytes, snapshotBytes, trashBytes, deletedBytes, unreferencedBytes, totalBytes]
      properties:
        name: {type: string}
        dataBytes: {type: integer, format: int64, description: What its volumes read}
        snapshotBytes: {type: integer, format: int64, description: What only their snapshots and clones read}
        trashBytes: {type: integer, format: int64, description: 'The volumes in the trash, with their snapshots'}
        deletedBytes: {type: integer, format: int64, description: What the snapshots and clones of deleted volumes read}
        unreferencedBytes: {type: integer, format: int64, description: 'What waits to be freed, and the copies of unfinished pool moves'}
        totalBytes: {type: integer, format: int64, description: The sum of these}
    VolumeUsage:
      type: object
      required: [id, name, dataBytes, snapshotBytes, isShared]
      properties:
        id: {type: integer, format: int64}
        name: {type: string}
        dataBytes: {type: integer, format: int64, description: 'What it reads, without what it shares with the volume that it was cloned from'}
        snapshotBytes: {type: integer, format: int64, description: What only its snapshots and clones read}
        isShared: {type: boolean, description: Whether it also reads data of another volume}
    SnapshotUsage:
      type: object
      required: [volume, name, ownBytes]
      properties:
        volume: {type: string, description: As in a snapshot}
        name: {type: string}
        ownBytes: {type: integer, format: int64, description: What deleting only this snapshot would free}
    LocalUsage:
      type: object
      required: [pools, ageSeconds]
      properties:
        pools: {type: object, x-ashlar-keys: Integer, additionalProperties: {$ref: '#/components/schemas/PoolBlocks'}, description: By pool id}
        ageSeconds: {type: integer, format: int64}
    PoolBlocks:
      type: object
      required: [groups, volumes, snapshots]
      properties:
        groups: {type: array, items: {type: integer}, description: The indexes of the placement groups that are counted}
        volumes: {type: array, items: {$ref: '#/components/schemas/VolumeBlocks'}}
        snapshots: {type: array, items: {$ref: '#/components/schemas/SnapshotBlocks'}}
    VolumeBlocks:
      type: object
      required: [id, data, snapshots, unreferenced]
      properties:
        id: {type: integer, format: int64}
        data: {type: integer, format: int64}
        snapshots: {type: integer, format: int64}
        unreferenced: {type: integer, format: int64}
    SnapshotBlocks:
      type: object
      required: [volume, layer, own]
      properties:
        volume: {type: integer, format: int64}
        layer: {type: integer, format: int64}
        own: {type: integer, format: int64}
    SpacePart:
      type: object
      required: [bytes]
      properties:
        bytes: {type: integer, format: int64}
        next: {type: [integer, 'null'], format: int64, description: Offset for the next request; null at the end}
    Extent:
      type: object
      required: [offset, length, kind]
      properties:
        offset: {type: integer, format: int64, description: In bytes}
        length: {type: integer, format: int64, description: In bytes}
        kind: {type: string, enum: [data, zero], description: zero if the extent is guaranteed to read as zeros}
    Extents:
      type: object
      required: [extents]
      properties:
        extents: {type: array, items: {$ref: '#/components/schemas/Extent'}}
        next: {type: [integer, 'null'], format: int64, description: Offset for the next request; null at the end}
        chunkBytes: {type: [integer, 'null'], description: For readerApis}
        readerApis: {type: [array, 'null'], items: {type: string}, description: 'HOST:PORT of the node that reads each chunk from its own disks; the list repeats to the end of the volume. Any other node reads it over the network.'}
    BeginImport:
      x-ashlar-builder: true
      type: object
      additionalProperties: false
      properties:
        stream: {type: [string, 'null'], format: uuid, description: Identifies the stream's contents}
        bytes: {type: [integer, 'null'], format: int64, description: "The volume's size"}
        logicalBlockBytes: {type: [integer, 'null'], description: For a new volume}
        pool: {type: [string, 'null'], description: For a new volume; the default pool if absent}
        base: {type: [string, 'null'], format: uuid, description: Id of an incremental stream's base snapshot; absent for a full stream}
        snapshot: {type: [string, 'null'], description: Name of the snapshot in the stream}
        resume: {type: [boolean, 'null'], description: Whether to resume the import if it has already begun}
        encrypted: {type: [boolean, 'null'], description: The volume must be encrypted; a new volume is created encrypted}
    Import:
      type: object
      required: [volume, stream, isReady, position]
      properties:
        volume: {type: string}
        stream: {type: string, format: uuid}
        isReady: {type: boolean, description: Whether the import accepts data; until then the volume is being compared with the base}
        position: {type: integer, format: int64, description: 'Offset in bytes up to which everything is written, or compared'}
        notes: {type: [array, 'null'], items: {type: string}, description: 'Only when an import creates its volume: what it lacks of a former volume of that name'}
        ownerApi: {type: [string, 'null'], description: "The API address of the volume's owner. Other nodes forward the data to it"}
    FinishImport:
      type: object
      additionalProperties: false
      properties:
        stream: {type: [string, 'null'], format: uuid}
        snapshot: {type: [string, 'null'], description: Name of a snapshot to take of the volume; absent for none}
        id: {type: [string, 'null'], format: uuid, description: Id of that snapshot's contents}
    CreateSnapshot:
      type: object
      additionalProperties: false
      properties:
        volumes: {type: [array, 'null'], items: {type: string}}
        name: {type: [string, 'null'], description: The same name for all volumes}
        labels: {type: [object, 'null'], additionalProperties: {type: [string, 'null']}, description: Labels that it has from the start}
        existOk: {type: [boolean, 'null'], description: 'If it exists already as requested, answer 200 with it; if it differs, the error exists says how'}
    Rewind:
      type: object
      additionalProperties: false
      properties:
        to: {type: [string, 'null'], description: 'A time in UTC, for example 2026-12-17T10:00:00Z'}
    Rewound:
      type: object
      required: [snapshot, created, kept]
      properties:
        snapshot: {type: string, description: The snapshot that was restored}
        created: {type: string, format: date-time}
        kept: {type: string, description: The snapshot with the volume's previous contents}
    Schedule:
      type: object
      required: [name, volumes, everySeconds, atSeconds, keep, done, next]
      properties:
        name: {type: string, description: The prefix of its snapshots' names}
        volumes: {type: array, items: {type: string}}
        everySeconds: {type: integer, format: int64}
        atSeconds: {type: integer, format: int64, description: Offset from the start of each period; periods are counted from midnight UTC}
        keep: {type: integer, description: How many of its snapshots each volume keeps}
        done: {type: string, format: date-time, description: The most recent scheduled time that has been processed}
        next: {type: string, format: date-time, description: When the next snapshot is due}
        surplus: {type: [integer, 'null'], description: Number of snapshots beyond the retention count; they are deleted when the next one is taken}
        lockSeconds: {type: [integer, 'null'], format: int64, description: 'How long each of its snapshots is locked'}
        labels: {type: [array, 'null'], items: {type: string}}
        project: {type: [string, 'null']}
        selectedVolumes: {type: [array, 'null'], items: {type: string}, description: 'Its other volumes, by labels and project'}
    SetSchedule:
      type: object
      additionalProperties: false
      properties:
        volumes: {type: [array, 'null'], items: {type: string}, description: 'Replaces the list, and needs everySeconds and keep. Without it, any field that is absent stays as it is'}
        everySeconds: {type: [integer, 'null'], format: int64, description: 'Whole minutes, up to 366 days'}
        atSeconds: {type: [integer, 'null'], format: int64, description: 0 if absent}
        keep: {type: [integer, 'null']}
        lockSeconds: {type: [integer, 'null'], format: int64, description: 'How long to lock each snapshot; unchanged if absent'}
        addVolumes: {type: [array, 'null'], items: {type: string}, description: 'Instead of volumes: adds these, and keeps the others'}
        removeVolumes: {type: [array, 'null'], items: {type: string}, description: 'Instead of volumes: removes these, which may also be deleted ones'}
        labels: {type: [array, 'null'], items: {type: string}, description: 'KEY or KEY=VALUE. Also selects the volumes that have all of them, now or later, in the project of its name; unchanged if absent. Needs format version 6'}
        project: {type: [string, 'null'], description: 'The project of its name: also selects all its volumes, or with labels those that match; empty for none, and unchanged if absent'}
    BackupRepository:
      type: object
      required: [name, url]
      properties:
        name: {type: string}
        url: {type: string}
        endpoint: {type: [string, 'null']}
        region: {type: [string, 'null']}
        accessKeyId: {type: [string, 'null']}
        credentialChain: {type: [boolean, 'null']}
        virtualHost: {type: [boolean, 'null']}
        isCreated: {type: [boolean, 'null'], description: 'Only in the response to a change: whether the location had no repository'}
        objectLockSeconds: {type: [integer, 'null'], format: int64}
        asOf: {type: [string, 'null'], format: date-time}
    SetBackupRepository:
      type: object
      x-ashlar-secret: true
      additionalProperties: false
      properties:
        url: {type: [string, 'null'], description: 's3://BUCKET/PREFIX, or the absolute path of a directory that every node has mounted'}
        endpoint: {type: [string, 'null'], description: 'URL of the S3 server; AWS if absent'}
        region: {type: [string, 'null'], description: 'us-east-1 if absent'}
        accessKeyId: {type: [string, 'null']}
        secretAccessKey: {type: [string, 'null']}
        keySecret: {type: [string, 'null'], description: 'The contents of the key file'}
        caCertificates: {type: [string, 'null'], description: 'The CA of the S3 server, in PEM format; the CAs that each node trusts if absent'}
        secretSessionToken: {type: [string, 'null'], description: 'Of temporary credentials'}
        credentialChain: {type: [boolean, 'null'], description: 'In place of an access key, each node finds credentials as the AWS SDK does'}
        virtualHost: {type: [boolean, 'null'], description: 'Address the bucket as BUCKET.HOST of the endpoint'}
        create: {type: [boolean, 'null'], description: 'Create an empty repository even if the cluster knows the name'}
        objectLockSeconds: {type: [integer, 'null'], format: int64, description: 'How long S3 Object Lock keeps all objects after each backup; unchanged if absent'}
        asOf: {type: [string, 'null'], format: date-time, description: 'Only read the versions of objects that existed at this time'}
    RepositoryCheck:
      type: object
      required: [node]
      properties:
        node: {type: integer}
        problem: {type: [string, 'null'], description: 'Absent if the node can read and write the repository'}
        mayDelete: {type: [boolean, 'null'], description: 'If false, backups work and nothing is pruned'}
        isVersioned: {type: [boolean, 'null'], description: 'If true, pruning frees space only through a lifecycle rule of the bucket'}
    VolumeBackup:
      type: object
      required: [id, policy, time, volumes]
      properties:
        id: {type: string}
        policy: {type: string}
        time: {type: string, format: date-time, description: 'When its snapshots were taken'}
        volumes: {type: object, additionalProperties: {type: integer, format: int64}, description: 'Sizes in bytes, by name'}
        isDamaged: {type: [boolean, 'null'], description: 'Absent if no damage is known, and none of this cluster''s policies writes its series'}
    BackupSeries:
      type: object
      required: [id, isActive, backups]
      properties:
        id: {type: string, description: 'The ids of its backups begin with the first eight digits'}
        policy: {type: [string, 'null'], description: 'Absent if no manifest is readable'}
        isActive: {type: boolean, description: 'Whether one of this cluster''s policies writes it'}
        backups: {type: array, items: {$ref: '#/components/schemas/VolumeBackup'}}
        problem: {type: [string, 'null'], description: 'Why backups may be missing from the list'}
    BackupCleanup:
      type: object
      required: [isComplete, deleted, freedBytes, problems]
      properties:
        isComplete: {type: boolean, description: 'False if it continues after 10 s. Repeat the request on the same node, with a new idempotency key, to wait for it'}
        deleted: {type: array, items: {type: string}, description: 'Ids of backups'}
        freedBytes: {type: integer, format: int64, description: '0 in a dry run'}
        hiddenBytes: {type: [integer, 'null'], format: int64, description: 'Deleted, but kept by a versioned bucket until a lifecycle rule removes them; absent if none'}
        problems: {type: array, items: {type: string}, description: 'Series that could not be pruned'}
    SetBackupPolicy:
      type: object
      additionalProperties: false
      properties:
        repository: {type: [string, 'null'], description: 'Required for a new policy. Any field that is absent stays as it is'}
        volumes: {type: [array, 'null'], items: {type: string}, description: 'Up to 256; a new policy needs these, labels or a project. Giving them makes the policy forget the volumes that it has lost'}
        everySeconds: {type: [integer, 'null'], format: int64, description: 'Whole minutes, up to 366 days; 0 for backups on request only. One day by default'}
        atSeconds: {type: [integer, 'null'], format: int64, description: 'Offset from the start of each period; periods are counted from midnight UTC'}
        keepLast: {type: [integer, 'null'], description: 'At least 1; 3 by default'}
        keepDaily: {type: [integer, 'null'], description: '7 by default'}
        keepWeekly: {type: [integer, 'null'], description: '4 by default'}
        keepMonthly: {type: [integer, 'null'], description: '6 by default'}
        bytesPerSecond: {type: [integer, 'null'], format: int64, description: 'Limits uploads and verification; 0, the default, for no limit'}
        verifySeconds: {type: [integer, 'null'], format: int64, description: 'The time between verifications; 0 for none. 30 days by default'}
        labels: {type: [array, 'null'], items: {type: string}, description: 'Each KEY or KEY=VALUE; also selects the volumes that have all of them'}
        project: {type: [string, 'null'], description: 'Also selects its volumes, or with labels those that match both; empty for none'}
        forgetLost: {type: [boolean, 'null'], description: 'Stop reporting the backups that the repository has lost'}
        addVolumes: {type: [array, 'null'], items: {type: string}, description: 'Instead of volumes: adds these, and keeps the others'}
        removeVolumes: {type: [array, 'null'], items: {type: string}, description: 'Instead of volumes: removes these, which may also be deleted ones'}
    BackupPolicy:
      type: object
      required: [name, repository, volumes, everySeconds, atSeconds, keepLast, keepDaily, keepWeekly, keepMonthly, bytesPerSecond, verifySeconds, series, isRequested, isVerifying, damaged, repositoryBytes]
      properties:
        name: {type: string}
        repository: {type: string}
        volumes: {type: array, items: {type: string}}
        everySeconds: {type: integer, format: int64}
        atSeconds: {type: integer, format: int64}
        keepLast: {type: integer}
        keepDaily: {type: integer}
        keepWeekly: {type: integer}
        keepMonthly: {type: integer}
        bytesPerSecond: {type: integer, format: int64}
        verifySeconds: {type: integer, format: int64}
        series: {type: string, description: 'Its directory under series/ in the repository'}
        isRequested: {type: boolean, description: 'Whether a backup waits to start'}
        isVerifying: {type: boolean, description: 'Whether a verification is requested or incomplete'}
        task: {anyOf: [{$ref: '#/components/schemas/BackupTask'}, {type: 'null'}]}
        last: {anyOf: [{$ref: '#/components/schemas/LastBackup'}, {type: 'null'}]}
        next: {type: [string, 'null'], format: date-time, description: 'When the next backup is due'}
        verified: {type: [string, 'null'], format: date-time, description: 'When the last verification ended'}
        error: {type: [string, 'null'], description: 'Why the last attempt failed; it is retried'}
        damaged: {type: array, items: {type: string}, description: 'Ids of the retained backups that are known to be damaged, and of those that the repository has lost'}
        repositoryBytes: {type: integer, format: int64, description: 'What its backups occupy'}
        labels: {type: [array, 'null'], items: {type: string}}
        project: {type: [string, 'null']}
        selectedVolumes: {type: [array, 'null'], items: {type: string}, description: 'What labels and project add to `volumes` now'}
        lostVolumes: {type: [array, 'null'], items: {type: string}, description: 'Deleted or replaced volumes, and those beyond the limit'}
        unreadable: {type: [string, 'null'], description: 'What the newest backup lacks, because the cluster could not read it'}
        isDeletionDenied: {type: [boolean, 'null'], description: 'Whether nothing is pruned, because the credentials may not delete'}
    BackupTask:
      type: object
      required: [kind, node, doneBytes, totalBytes, isFailed]
      properties:
        kind: {type: string, enum: [BACKUP, PRUNE, VERIFY]}
        node: {type: integer}
        doneBytes: {type: integer, format: int64}
        totalBytes: {type: integer, format: int64}
        isFailed: {type: boolean, description: 'Whether it waits for a retry'}
    LastBackup:
      type: object
      required: [id, time, readBytes, storedBytes]
      properties:
        id: {type: string}
        time: {type: string, format: date-time, description: 'When its snapshots were taken'}
        readBytes: {type: integer, format: int64, description: 'Read from the snapshots'}
        storedBytes: {type: integer, format: int64, description: 'Added to the repository'}
    RestoreBackup:
      type: object
      additionalProperties: false
      properties:
        repository: {type: [string, 'null']}
        backup: {type: [string, 'null'], description: 'Its id, or a policy for that policy''s newest backup'}
        volumes: {type: [array, 'null'], items: {type: string}, description: 'All if absent'}
        name: {type: [string, 'null'], description: 'The new name of a single volume'}
        suffix: {type: [string, 'null'], description: 'Appended to each volume''s name'}
        pool: {type: [string, 'null'], description: 'The pool named default if absent'}
        encrypted: {type: [boolean, 'null'], description: 'As the original if absent'}
        unpinned: {type: [boolean, 'null'], description: 'Restore even if the backup cannot be pinned against pruning by another cluster'}
    LiveImport:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null']}
        source: {type: [string, 'null'], description: 'nbd://HOST[:PORT]/NAME'}
        pool: {type: [string, 'null'], description: 'The pool named default if absent'}
        logicalBlockBytes: {type: [integer, 'null'], description: '512 or 4096; 512 if absent'}
        encrypted: {type: [boolean, 'null']}
    Fill:
      type: object
      required: [volume, bytes, source, percent]
      properties:
        volume: {type: string}
        bytes: {type: integer, format: int64}
        source: {type: string}
        job: {type: [integer, 'null'], format: int64}
        percent: {type: integer}
        warning: {type: [string, 'null'], description: 'Only in the response to a restore: that the backup is damaged, or may not be the newest'}
        notes: {type: [array, 'null'], items: {type: string}, description: 'Only in the response to a restore or live import: what has not carried over, each with its remedy'}
    ChangeSnapshot:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null'], description: Unchanged if absent}
        isProtected: {type: [boolean, 'null'], description: Unchanged if absent}
    RollBack:
      type: object
      additionalProperties: false
      properties:
        keep: {type: [string, 'null'], description: Name of the snapshot that keeps the volume's current contents; generated from the time if absent}
        discard: {type: [boolean, 'null'], description: Discard the current contents instead of keeping them in a snapshot}
    CloneVolume:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null']}
        anyHost: {type: [boolean, 'null'], description: Map the volume to every host}
        lun: {type: [integer, 'null'], description: 'With anyHost; the lowest free one if absent'}
        size: {type: [string, 'null'], description: 'At least the size of the source, which is the default; or give bytes'}
        bytes: {type: [integer, 'null'], format: int64}
        labels: {type: [object, 'null'], additionalProperties: {type: [string, 'null']}, description: Labels that it has from the start}
        existOk: {type: [boolean, 'null'], description: 'If it exists already as requested, answer 200 with it; if it differs, the error exists says how'}
    TrashedVolume:
      type: object
      required: [id, name, pool, bytes, labels, deleted, until]
      properties:
        id: {type: integer, format: int64}
        name: {type: string, description: Not necessarily unique}
        pool: {type: string}
        bytes: {type: integer, format: int64}
        labels: {type: object, additionalProperties: {type: string}}
        deleted: {type: string, format: date-time}
        until: {type: string, format: date-time, description: 'When it will be deleted permanently, accurate to ten minutes'}
    DeletedVolume:
      type: object
      required: [id, name, identity, pool, deleted, snapshots, clones]
      properties:
        id: {type: integer, format: int64}
        name: {type: string, description: Its former name}
        identity: {type: string, format: uuid, description: 'Its snapshots are reached with id:IDENTITY as the volume'}
        pool: {type: string}
        deleted: {type: string, format: date-time}
        snapshots: {type: array, items: {type: string}}
        clones: {type: array, items: {type: string}}
    RenameVolume:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null']}
    LabelVolume:
      type: object
      additionalProperties: false
      properties:
        labels: {type: [object, 'null'], additionalProperties: {type: [string, 'null']}, description: Null removes a label}
    RestoreVolume:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null'], description: Its former name if absent}
    CreateVolume:
      x-ashlar-builder: true
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null']}
        size: {type: [string, 'null'], description: For example 1GiB; or give bytes}
        bytes: {type: [integer, 'null'], format: int64}
        pool: {type: [string, 'null'], description: default if absent}
        chunkBytes: {type: [integer, 'null'], description: 'A power of two, 64 KiB to 16 MiB'}
        logicalBlockBytes: {type: [integer, 'null'], enum: [512, 4096, null]}
        anyHost: {type: [boolean, 'null'], description: Map the volume to every host}
        lun: {type: [integer, 'null'], description: 'With anyHost; the lowest free one if absent'}
        encrypted: {type: [boolean, 'null'], description: Encrypt the volume and its clones at rest}
        durability: {type: [string, 'null'], enum: [sync, replicated, null], description: 'When a write is acknowledged: once it is on stable storage on all replicas (the default), or once all have it in memory, to reach stable storage at the next flush'}
        labels: {type: [object, 'null'], additionalProperties: {type: [string, 'null']}, description: Labels that it has from the start}
        existOk: {type: [boolean, 'null'], description: 'If it exists already as requested, answer 200 with it; if it differs, the error exists says how'}
    ResizeVolume:
      type: object
      additionalProperties: false
      properties:
        size: {type: [string, 'null'], description: For example 2GiB; or give bytes}
        bytes: {type: [integer, 'null'], format: int64}
        shrink: {type: [boolean, 'null'], description: Allow a smaller size}
        discardData: {type: [boolean, 'null'], description: 'With shrink: discard any data beyond the new end; a dry run does not check for it either'}
    VolumeSettings:
      type: object
      additionalProperties: false
      properties:
        durability: {type: [string, 'null'], enum: [sync, replicated, null], description: 'sync: acknowledged writes are on stable storage; cannot be changed back to replicated'}
    MoveVolume:
      type: object
      additionalProperties: false
      properties:
        node: {type: [integer, 'null'], description: The new owner}
    Moved:
      type: object
      required: [volume, from, to, accessEpoch]
      properties:
        volume: {type: string}
        from: {type: integer}
        to: {type: integer}
        accessEpoch: {type: integer, format: int64}
    Reservations:
      type: object
      required: [generation, registrants]
      properties:
        generation: {type: integer, format: int64}
        type: {type: [string, 'null']}
        holder: {anyOf: [{$ref: '#/components/schemas/Registrant'}, {type: 'null'}]}
        legacyNode: {type: [integer, 'null'], description: The node through which a session holds an SPC-2 RESERVE}
        registrants: {type: array, items: {$ref: '#/components/schemas/Registrant'}}
    Registrant:
      type: object
      required: [initiatorPort, node, key]
      properties:
        initiatorPort: {type: string}
        node: {type: integer}
        key: {type: string, description: Hexadecimal digits}
    FenceProof:
      type: object
      required: [volume, nodes, refused, ownerChanges, ingressSwitches]
      properties:
        volume: {type: string}
        nodes: {type: array, items: {type: integer}, description: The nodes that responded}
        refused: {type: integer, format: int64}
        ownerChanges: {type: array, items: {$ref: '#/components/schemas/OwnerChange'}}
        ingressSwitches: {type: array, items: {$ref: '#/components/schemas/IngressSwitch'}}
    OwnerChange:
      type: object
      required: [accessEpoch, formerEpoch, cause, former, owner, ticketsTaken, drained, held, heldHere, began, heldMillis, drainedMillis, committedMillis, installedMillis, servingMillis, pauseMillis, confirmations]
      properties:
        accessEpoch: {type: integer, format: int64}
        formerEpoch: {type: integer, format: int64}
        cause: {type: string, enum: [REQUESTED, IMPLICIT, FAILOVER, GIVEN_UP]}
        former: {type: string}
        owner: {type: string}
        ticketsTaken: {type: boolean}
        drained: {type: integer}
        held: {type: integer}
        heldHere: {type: integer}
        began: {type: string, format: date-time}
        heldMillis: {type: number}
        drainedMillis: {type: number}
        committedMillis: {type: number}
        installedMillis: {type: number}
        servingMillis: {type: number}
        pauseMillis: {type: number}
        confirmations: {type: array, items: {$ref: '#/components/schemas/Confirmation'}}
    Confirmation:
      type: object
      required: [group, primary, leadEpoch, millis]
      properties:
        group: {type: integer}
        primary: {type: string}
        leadEpoch: {type: integer, format: int64}
        millis: {type: number}
    IngressSwitch:
      type: object
      required: [accessEpoch, host, former, ingress, mark, drained, waitedMillis, at]
      properties:
        accessEpoch: {type: integer, format: int64}
        host: {type: string}
        former: {type: string}
        ingress: {type: string}
        mark: {type: integer, format: int64}
        drained: {type: integer}
        waitedMillis: {type: number}
        at: {type: string, format: date-time}
    Host:
      type: object
      required: [name, mappings]
      properties:
        name: {type: string}
        chap: {anyOf: [{$ref: '#/components/schemas/Chap'}, {type: 'null'}]}
        mappings: {type: array, items: {$ref: '#/components/schemas/Mapping'}}
        nqns: {type: [array, 'null'], items: {type: string}, description: 'Additional names, with which it connects over NVMe'}
        dhchap: {anyOf: [{$ref: '#/components/schemas/Chap'}, {type: 'null'}], description: How it authenticates over NVMe}
        tls: {type: [boolean, 'null'], description: Whether it must connect over NVMe with TLS}
        fenced: {type: [boolean, 'null'], description: 'True if it has no access to any volume, or absent'}
        project: {type: [string, 'null'], description: 'Absent if it is in none, and for that project''s own tokens'}
        site: {type: [string, 'null'], description: Absent if it is in none}
    CreateHost:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null'], description: Its initiator name}
    Chap:
      type: string
      description: How a host authenticates.
      enum: [NONE, ONE_WAY, MUTUAL]
    HostChap:
      type: object
      x-ashlar-secret: true
      additionalProperties: false
      properties:
        secret: {type: [string, 'null'], description: The host's secret}
        mutualSecret: {type: [string, 'null'], description: "The target's secret, for mutual CHAP"}
    HostDhchap:
      type: object
      x-ashlar-secret: true
      additionalProperties: false
      properties:
        secret: {type: [string, 'null'], description: The host's key}
        controllerSecret: {type: [string, 'null'], description: "The controller's key, for mutual authentication"}
    HostTls:
      type: object
      x-ashlar-secret: true
      additionalProperties: false
      properties:
        secret: {type: [string, 'null'], description: The pre-shared key}
    Mapping:
      type: object
      required: [host, volume, lun]
      properties:
        host: {type: string}
        volume: {type: string}
        lun: {type: integer}
        group: {type: [string, 'null'], description: The host group that the mapping comes from}
        readOnly: {type: [boolean, 'null'], description: True or absent}
        exclusive: {type: [boolean, 'null'], description: True or absent}
    HostPath:
      type: object
      description: An iSCSI session or an NVMe controller.
      required: [host, node, protocol, initiatorPort, transport]
      properties:
        host: {type: string, description: "The host's name, also if it connected with one of its other NQNs"}
        node: {type: integer}
        protocol: {type: string, enum: [iscsi, nvme]}
        initiatorPort: {type: string, description: 'For iSCSI `NAME,i,0xISID`; for NVMe `nvme:HOSTID/CNTLID`'}
        transport: {type: string, enum: [tcp, rdma]}
    HostPaths:
      type: object
      required: [paths, silent]
      properties:
        paths: {type: array, items: {$ref: '#/components/schemas/HostPath'}, description: Sorted by host and node}
        silent: {type: array, items: {type: integer}, description: 'Nodes that do not respond, whose paths are missing'}
        acceptsHosts: {type: [boolean, 'null'], description: Only in a node's own report. Whether it accepts logins}
        missing: {type: [array, 'null'], items: {$ref: '#/components/schemas/MissingPath'}, description: Only in a node's own report. What it remembers of the paths to all nodes}
    MissingPath:
      type: object
      description: A node to which a host has had a path, and has none now.
      required: [host, node, protocol, seconds]
      properties:
        host: {type: string}
        node: {type: integer}
        protocol: {type: string, enum: [iscsi, nvme]}
        seconds: {type: integer, format: int64, description: For how long it has been missing while the host had other paths and the node accepted logins}
    MapVolume:
      type: object
      additionalProperties: false
      properties:
        lun: {type: [integer, 'null'], description: 'If absent, the lowest free one for which no host may have a stale device'}
        readOnly: {type: [boolean, 'null'], description: The hosts see a write-protected disk}
        exclusive: {type: [boolean, 'null'], description: 'It must be the volume''s only mapping; a conflict fails with in_use'}
        avoidLunReuse: {type: [boolean, 'null'], description: 'Without lun: skip the last 128 LUNs that the hosts have lost'}
    HostGroup:
      type: object
      required: [name, hosts, mappings]
      properties:
        name: {type: string}
        hosts: {type: array, items: {type: string}}
        mappings: {type: array, items: {$ref: '#/components/schemas/GroupMapping'}}
        notes: {type: [array, 'null'], items: {type: string}, description: 'Only when a host is added: the LUNs at which it may still have a device of another volume'}
    GroupMapping:
      type: object
      required: [volume, lun]
      properties:
        volume: {type: string}
        lun: {type: integer}
        readOnly: {type: [boolean, 'null'], description: True or absent}
        exclusive: {type: [boolean, 'null'], description: True or absent}
    CreateHostGroup:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null']}
    NodeState:
      type: object
      additionalProperties: false
      properties:
        state: {type: [string, 'null'], enum: [ACTIVE, CORDONED, DRAINING, null]}
    StopCheck:
      type: object
      required: [ok, nodes, reasons]
      properties:
        ok: {type: boolean, description: Whether the nodes can be stopped together}
        nodes: {type: array, items: {type: integer}}
        reasons: {type: array, items: {$ref: '#/components/schemas/StopObstacle'}, description: Empty if they can}
    BeginMaintenance:
      type: object
      additionalProperties: false
      properties:
        seconds: {type: [integer, 'null'], format: int64, description: 'From now until it expires; an hour if absent, and at most a day'}
        allowPause: {type: [boolean, 'null'], description: Accept that hosts without another path pause during the stop}
        extend: {type: [boolean, 'null'], description: Only set a new expiry for the present maintenance}
    MaintenanceStatus:
      type: object
      required: [node, waitsFor]
      properties:
        node: {type: integer}
        until: {type: [string, 'null'], format: date-time, description: When it expires; absent if the node is not in maintenance}
        waitsFor: {type: array, items: {type: string}, description: 'Empty when the node is up and in sync, and its hosts have their paths again'}
    StopObstacle:
      type: object
      required: [code, message, remedy]
      properties:
        code: {type: string, description: 'The health code that the stop would raise, such as `NO_QUORUM` or `GROUPS_UNAVAILABLE`; `HOST_PATHS_LOST` if a host would have no path'}
        message: {type: string}
        remedy: {type: string}
    ReplaceNode:
      type: object
      additionalProperties: false
      properties:
        by: {type: [integer, 'null'], description: The node that replaces it}
    NodeSettings:
      type: object
      additionalProperties: false
      properties:
        weight: {type: [integer, 'null'], description: 0 for the capacity of its devices in GiB}
        failureDomain: {type: [string, 'null'], description: Empty for the one in its configuration}
        site: {type: [string, 'null'], description: Empty for the one in its configuration}
    InvitePeer:
      type: object
      description: A request for an invitation.
      properties:
        addresses: {type: [array, 'null'], items: {type: string}, description: 'This cluster''s API as the peer reaches it, as host:port; those of its nodes if absent'}
    PeerInvitation:
      type: object
      x-ashlar-secret: true
      description: Lets one cluster become a peer.
      required: [secret, expires]
      properties:
        secret: {type: string, description: 'Shown once'}
        expires: {type: string, format: date-time}
    AddPeer:
      type: object
      x-ashlar-secret: true
      description: A request to use an invitation.
      properties:
        invitationSecret: {type: [string, 'null'], description: 'Required'}
        addresses: {type: [array, 'null'], items: {type: string}, description: 'As in InvitePeer'}
    ChangePeer:
      type: object
      description: New addresses of a peer.
      properties:
        addresses: {type: [array, 'null'], items: {type: string}, description: 'The peer''s API, as host:port; required'}
    MirrorPeer:
      type: object
      description: Another cluster.
      required: [name, addresses]
      properties:
        name: {type: string}
        cluster: {type: [string, 'null'], format: uuid, description: 'Absent until it has used its invitation'}
        addresses: {type: array, items: {type: string}}
        invitedUntil: {type: [string, 'null'], format: date-time, description: 'When an unused invitation expires'}
    SetMirror:
      type: object
      description: Absent fields stay as they are.
      properties:
        peer: {type: [string, 'null'], description: 'Required for a new mirror, unless there is only one peer'}
        volumes: {type: [array, 'null'], items: {type: string}, description: 'All of them; required for a new mirror'}
        pool: {type: [string, 'null'], description: 'Of the copies; `default` for a new mirror. Later it must be the pool that they are in'}
        rpoSeconds: {type: [integer, 'null'], format: int64, description: '60 for a new mirror'}
        bytesPerSecond: {type: [integer, 'null'], format: int64, description: 'On the link; 0 for no limit'}
        paused: {type: [boolean, 'null'], description: 'Each cluster has its own'}
        snapshots: {type: [boolean, 'null'], description: 'Whether users'' snapshots are mirrored; false for a new mirror'}
    RehearseMirror:
      type: object
      description: A request for clones of the newest point.
      properties:
        suffix: {type: [string, 'null'], description: 'Appended to the names of the volumes; `-rehearsal` if absent'}
    MirrorStatus:
      type: object
      description: This cluster's side of a mirror.
      required: [name, peer, role, state, volumes, rpoSeconds, bytesPerSecond, paused, pendingPoints, receivedBytes]
      properties:
        name: {type: string}
        peer: {type: string}
        role: {type: string, description: '`source`, `destination`, or during a planned failover `demoted` and `released`'}
        state: {type: string, description: '`ok`, `copying` (no recovery point yet), `lagging`, `failing-over`, `paused`, `failed`, `mismatch` or `split-brain`'}
        volumes: {type: array, items: {type: string}}
        rpoSeconds: {type: integer, format: int64}
        bytesPerSecond: {type: integer, format: int64}
        paused: {type: boolean}
        recoveryPoint: {type: [string, 'null'], format: date-time, description: 'When the newest point on both clusters was taken'}
        lagSeconds: {type: [integer, 'null'], format: int64, description: 'Its age'}
        pendingPoints: {type: array, items: {type: string, format: uuid}, description: 'On the source, the points that are not known to have arrived, oldest first'}
        transfer: {anyOf: [{$ref: '#/components/schemas/MirrorProgress'}, {type: 'null'}]}
        receivedBytes: {type: integer, format: int64, description: 'From the link, since the mirror was created'}
        verification: {anyOf: [{$ref: '#/components/schemas/MirrorProgress'}, {type: 'null'}]}
        verified: {type: [string, 'null'], format: date-time, description: 'When the last verification passed'}
        mismatch: {type: [string, 'null'], description: 'Where a verification has found different data'}
        error: {type: [string, 'null'], description: 'Why the last attempt failed, here or on the peer; it is retried'}
        snapshots: {type: [boolean, 'null'], description: 'Whether users'' snapshots are mirrored'}
        namesOnPeer: {type: [object, 'null'], additionalProperties: {type: string}, description: 'By their names here, the names of the volumes that have another one on the peer'}
        warnings: {type: [array, 'null'], items: {type: string}, description: 'What is not protected although transfers work, each with its remedy'}
    MirrorProgress:
      type: object
      description: A position within the volumes of a mirror.
      required: [doneBytes, totalBytes]
      properties:
        doneBytes: {type: integer, format: int64}
        totalBytes: {type: integer, format: int64}
    PeerPairing:
      type: object
      x-ashlar-secret: true
      description: The invited cluster's request.
      properties:
        cluster: {type: [string, 'null'], format: uuid}
        addresses: {type: [array, 'null'], items: {type: string}}
        caFingerprint: {type: [string, 'null'], description: 'Empty for an open cluster'}
        secret: {type: [string, 'null'], description: 'The token that replaces the invitation'}
    PeerOffer:
      type: object
      description: Asks the peer to create the destination of a mirror.
      properties:
        name: {type: [string, 'null']}
        pool: {type: [string, 'null']}
        volumes: {type: [array, 'null'], items: {$ref: '#/components/schemas/PeerVolume'}, description: 'Those whose names must be free'}
        checkOnly: {type: [boolean, 'null'], description: 'Whether nothing is to be created'}
        snapshots: {type: [boolean, 'null'], description: 'True with `checkOnly`, so that a peer that is too old refuses the offer'}
    PeerVolume:
      type: object
      description: A volume of a mirror.
      required: [key, name, chunkBytes, logicalBlockBytes, encrypted]
      properties:
        key: {type: string, format: uuid, description: 'The same on both clusters'}
        name: {type: string}
        chunkBytes: {type: integer}
        logicalBlockBytes: {type: integer}
        encrypted: {type: boolean}
    PeerPoint:
      type: object
      description: A complete point.
      required: [id, millis, sizes, abandoned]
      properties:
        id: {type: string, format: uuid}
        millis: {type: integer, format: int64}
        sizes: {type: object, x-ashlar-keys: UUID, additionalProperties: {type: integer, format: int64}, description: 'By the key of each volume'}
        abandoned: {type: boolean, description: 'Whether a resync took it'}
    PeerReport:
      type: object
      description: One side of a mirror, as the other reads it.
      required: [cluster, role, volumes, points, rpoSeconds, bytesPerSecond, paused, recovered, mismatched, error, pool, extras]
      properties:
        cluster: {type: string, format: uuid}
        role: {type: string}
        volumes: {type: array, items: {$ref: '#/components/schemas/PeerVolume'}}
        points: {type: array, items: {$ref: '#/components/schemas/PeerPoint'}, description: 'Oldest first'}
        rpoSeconds: {type: integer, format: int64}
        bytesPerSecond: {type: integer, format: int64}
        paused: {type: boolean}
        recovered: {type: boolean, description: 'Whether it needs a resync after a recovery of the control state'}
        mismatched: {type: boolean, description: 'Whether a verification has failed'}
        error: {type: string, description: 'May be empty'}
        pool: {type: string, description: 'In which it creates copies'}
        extras: {$ref: '#/components/schemas/PeerExtras'}
    PeerExtras:
      type: object
      description: The part of a report about transfers, snapshots and protection.
      required: [described, stalled, backedUp, scheduled, warning, snapshots, snapshotDigests, layers]
      properties:
        described: {type: boolean, description: 'Whether the newest point has names, labels and limits'}
        receiving: {type: [string, 'null'], format: uuid, description: 'The point of the running transfer'}
        stalled: {type: boolean, description: 'Whether that transfer keeps failing, and asks for a newer point'}
        backedUp: {type: array, items: {type: string, format: uuid}, description: 'The keys of the volumes that are in a backup policy'}
        scheduled: {type: array, items: {type: string, format: uuid}, description: 'The keys of those in a snapshot schedule'}
        warning: {type: string, description: 'May be empty'}
        snapshots: {type: boolean, description: 'Whether users'' snapshots are mirrored'}
        snapshotDigests: {type: object, x-ashlar-keys: UUID, additionalProperties: {type: string, format: uuid}, description: 'By key, a hash of the list of snapshots, if it offers them'}
        layers: {type: object, x-ashlar-keys: UUID, additionalProperties: {type: object, x-ashlar-keys: UUID, additionalProperties: {type: integer, format: int64}}, description: 'By point and key, the position among those snapshots'}
    PeerAttributes:
      type: object
      description: The name, labels and limits of a volume at a point.
      required: [key, name, labels, iops, bytesPerSecond, burstSeconds]
      properties:
        key: {type: string, format: uuid}
        name: {type: string}
        labels: {type: object, additionalProperties: {type: string}}
        iops: {type: integer, format: int64}
        bytesPerSecond: {type: integer, format: int64}
        burstSeconds: {type: integer, format: int64}
    PeerSnapshot:
      type: object
      description: A user's snapshot of a mirrored volume. It is read like a point, whose id is `id` with `millis` XORed into its last 64 bits.
      required: [id, name, layer, bytes, millis, isProtected, labels]
      properties:
        id: {type: string, format: uuid}
        name: {type: string}
        layer: {type: integer, format: int64, description: 'Later snapshots and points have higher ones'}
        bytes: {type: integer, format: int64}
        millis: {type: integer, format: int64}
        isProtected: {type: boolean}
        labels: {type: object, additionalProperties: {type: string}}
    PeerDigest:
      type: object
      description: The hash of a range of a point.
      required: [end, sha256]
      properties:
        end: {type: integer, format: int64, description: 'The offset at which the range ends'}
        sha256: {type: string, description: 'Of the offset and the data of each block that is not all zeros'}
    LockSnapshot:
      type: object
      additionalProperties: false
      properties:
        seconds: {type: [integer, 'null'], format: int64, description: 'From now'}
        until: {type: [string, 'null'], format: date-time, description: In place of seconds}
    Locks:
      type: object
      required: [lockSecondsMax, delaySeconds, trashSecondsMin, lockedSnapshots, changes, votes]
      properties:
        lockSecondsMax: {type: integer, format: int64, description: The longest lock of a snapshot or a repository}
        delaySeconds: {type: integer, format: int64, description: Of changes that weaken protection; 0 while the cluster lock is off}
        trashSecondsMin: {type: integer, format: int64, description: The least time in the trash}
        lockedSnapshots: {type: integer}
        changes: {type: array, items: {$ref: '#/components/schemas/DelayedChange'}}
        votes: {type: array, items: {$ref: '#/components/schemas/ReleaseVote'}}
    DelayedChange:
      type: object
      required: [id, description, due]
      properties:
        id: {type: integer, format: int64}
        description: {type: string}
        due: {type: string, format: date-time}
    ReleaseVote:
      type: object
      required: [node, expires]
      properties:
        node: {type: integer}
        volume: {type: [string, 'null'], description: 'Absent for all locks'}
        expires: {type: string, format: date-time}
    SetLocks:
      type: object
      additionalProperties: false
      properties:
        lockSecondsMax: {type: [integer, 'null'], format: int64, description: 'Unchanged if absent'}
        delaySeconds: {type: [integer, 'null'], format: int64, description: 'Up to 30 days; 0 turns the cluster lock off'}
        trashSecondsMin: {type: [integer, 'null'], format: int64, description: 'Needs a delay'}
    ReleaseLocks:
      type: object
      additionalProperties: false
      properties:
        volume: {type: [string, 'null'], description: 'End the locks of this volume and its snapshots'}
        all: {type: [boolean, 'null'], description: 'End all locks, and the cluster lock'}
    Released:
      type: object
      required: [missingVotes]
      properties:
        missingVotes: {type: integer, description: 0 if the locks have ended}
    SsoOffer:
      type: object
      required: [isOn]
      properties:
        isOn: {type: boolean}
    SsoSettings:
      type: object
      x-ashlar-secret: true
      additionalProperties: false
      properties:
        issuer: {type: [string, 'null'], description: 'The URL of the provider'}
        clientId: {type: [string, 'null'], description: 'As registered with the provider'}
        caCertificates: {type: [string, 'null'], description: 'In PEM format; the CAs that each node trusts if absent'}
        groupsClaim: {type: [string, 'null'], description: 'The claim that lists groups, in the ID token or the user information; groups if absent'}
        sessionSeconds: {type: [integer, 'null'], format: int64, description: '12 hours if absent'}
        grants: {type: [array, 'null'], items: {$ref: '#/components/schemas/SsoGrant'}}
        scopes: {type: [array, 'null'], items: {type: string}, description: 'Besides openid. If absent, those of profile, email and the groups claim that the provider has'}
        clientSecret: {type: [string, 'null'], description: 'Absent for a public client. It needs a cluster key, and is never returned'}
        hasClientSecret: {type: [boolean, 'null'], description: 'In a request without clientSecret, true keeps the secret of the same issuer and client'}
    SsoGrant:
      type: object
      additionalProperties: false
      properties:
        group: {type: [string, 'null']}
        role: {type: [string, 'null'], description: 'admin, operator or viewer'}
        project: {type: [string, 'null'], description: 'Absent for the whole cluster'}
    BeginSso:
      type: object
      additionalProperties: false
      properties:
        redirectUri: {type: [string, 'null'], description: 'The URL of the console, as registered with the provider'}
    SsoRedirect:
      type: object
      x-ashlar-secret: true
      required: [url, state, nonce, verifierSecret]
      properties:
        url: {type: string}
        state: {type: string, description: The browser must come back with it}
        nonce: {type: string}
        verifierSecret: {type: string, description: The PKCE code verifier}
    SsoDevice:
      type: object
      x-ashlar-secret: true
      required: [deviceSecret, userCode, url, intervalSeconds, expiresSeconds]
      properties:
        deviceSecret: {type: string}
        userCode: {type: string}
        url: {type: string, description: Where the person signs in}
        intervalSeconds: {type: integer, format: int64}
        expiresSeconds: {type: integer, format: int64}
    CompleteSso:
      type: object
      x-ashlar-secret: true
      additionalProperties: false
      properties:
        deviceSecret: {type: [string, 'null'], description: 'In the device flow'}
        codeSecret: {type: [string, 'null'], description: 'In the code flow, with the next three'}
        verifierSecret: {type: [string, 'null']}
        nonce: {type: [string, 'null']}
        redirectUri: {type: [string, 'null']}
        project: {type: [string, 'null'], description: 'The project to work in; by default the whole cluster, or the first project that is granted'}
    Channel:
      type: object
      required: [name, summary]
      properties:
        name: {type: string}
        summary: {type: string, description: Where its messages go}
        error: {type: [string, 'null'], description: 'Why the last message was not delivered'}
    SetChannel:
      type: object
      x-ashlar-secret: true
      additionalProperties: false
      properties:
        urlSecret: {type: [string, 'null'], description: 'smtp://HOST:PORT with STARTTLS, smtps://HOST:PORT, or the URL of a webhook'}
        slack: {type: [boolean, 'null'], description: The webhook takes messages in Slack's form}
        from: {type: [string, 'null']}
        to: {type: [array, 'null'], items: {type: string}}
        user: {type: [string, 'null'], description: 'For the SMTP server'}
        passwordSecret: {type: [string, 'null']}
        noTls: {type: [boolean, 'null'], description: For an SMTP relay without STARTTLS}
        caCertificates: {type: [string, 'null'], description: 'In PEM format; the CAs that each node trusts if absent'}
        kind: {type: [string, 'null'], description: 'Of a webhook: `json`, `slack`, `teams`, `discord`, or `heartbeat` for a GET every minute'}
        oauthTokenUrl: {type: [string, 'null'], description: Log in to the SMTP server with a token from this endpoint}
        oauthClientId: {type: [string, 'null']}
        oauthClientSecret: {type: [string, 'null']}
        oauthScope: {type: [string, 'null'], description: That of Microsoft 365 if absent}
    QuorumReport:
      type: object
      required: [notices]
      properties:
        lostMillis: {type: [integer, 'null'], format: int64, description: 'The start of its latest minute or more without a leader, since 1970'}
        regainedMillis: {type: [integer, 'null'], format: int64, description: 'The end of that period, or the present if it lasts'}
        notices: {type: array, items: {$ref: '#/components/schemas/QuorumNotice'}, description: Those that the control state does not have yet}
    QuorumNotice:
      type: object
      required: [channel, subject, message, sentMillis]
      properties:
        channel: {type: string}
        subject: {type: string}
        message: {type: string}
        sentMillis: {type: integer, format: int64}
    Priority:
      type: object
      additionalProperties: false
      properties:
        weight: {type: [integer, 'null'], description: 'From 1 to 1000; default 100'}
        reservedIops: {type: [integer, 'null'], format: int64, description: 'Commands per second that are never throttled for other volumes; each 32 KiB counts as one'}
    LatencyTarget:
      type: object
      additionalProperties: false
      properties:
        micros: {type: [integer, 'null'], format: int64, description: 'From 500 to 1000000; absent for none'}
    Disk:
      x-ashlar-builder: true
      type: object
      description: A physical disk, with what its last SMART report says.
      required: [name, status]
      properties:
        name: {type: string, description: 'The kernel''s name, such as sda'}
        status: {type: string, description: 'OK, WORN, FAILING, or UNKNOWN without a report, or for an SSD whose wear is unknown'}
        problem: {type: [string, 'null'], description: 'The reason for another status than OK'}
        model: {type: [string, 'null']}
        serial: {type: [string, 'null']}
        slot: {type: [string, 'null'], description: 'Its enclosure slot, or else its path on the bus'}
        wearPercent: {type: [integer, 'null'], format: int64, description: 'The used part of its rated endurance, by its own statistics'}
        sparePercent: {type: [integer, 'null'], format: int64}
        mediaErrors: {type: [integer, 'null'], format: int64, description: 'Uncorrectable errors and pending sectors'}
        reallocatedSectors: {type: [integer, 'null'], format: int64}
        temperatureCelsius: {type: [integer, 'null'], format: int64}
        temperatureLimitCelsius: {type: [integer, 'null'], format: int64}
        reportedAt: {type: [string, 'null'], format: date-time}
        hot: {type: [boolean, 'null'], description: 'Whether it has reached that limit, or warns of its temperature'}
        unanswered: {type: [string, 'null'], description: 'Why a disk that had a report has no newer one. The other fields are then as last seen'}
    SlowCommands:
      type: object
      required: [commands, silentNodes]
      properties:
        commands: {type: array, items: {$ref: '#/components/schemas/SlowCommand'}}
        silentNodes: {type: array, items: {type: integer}, description: 'Nodes whose commands are missing, because they did not answer'}
    SlowCommand:
      type: object
      required: [id, began, millis, host, volume, operation, offset, bytes, node, stages]
      properties:
        id: {type: string, description: '32 hexadecimal digits; the same in each response'}
        began: {type: string, format: date-time}
        millis: {type: number}
        host: {type: string}
        volume: {type: string}
        operation: {type: string}
        offset: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        error: {type: [string, 'null'], description: 'Absent if it succeeded'}
        node: {type: integer, description: 'That received it from the host'}
        owner: {type: [integer, 'null'], description: 'Absent if the owner has no record of it; ''forwardingMillis'' then includes the later stages'}
        stages: {$ref: '#/components/schemas/Stages'}
        lastReplica: {anyOf: [{$ref: '#/components/schemas/LastReplica'}, {type: 'null'}]}
    LastReplica:
      type: object
      description: The replica that answered last. Without it, 'networkMillis' includes the later stages.
      required: [group, node]
      properties:
        group: {type: string}
        node: {type: integer}
        device: {type: [string, 'null'], format: uuid, description: 'Absent for a replica that is catching up'}
        directory: {type: [string, 'null']}
        disks: {type: [array, 'null'], items: {$ref: '#/components/schemas/Disk'}}
    SlowSteps:
      type: object
      required: [ingress, owner, group]
      properties:
        ingress: {type: array, items: {$ref: '#/components/schemas/IngressStep'}}
        owner: {type: array, items: {$ref: '#/components/schemas/OwnerStep'}}
        group: {type: array, items: {$ref: '#/components/schemas/GroupStep'}}
    IngressStep:
      type: object
      required: [ageNanos, nanos, hostDataNanos, command, host, volume, operation, offset, bytes]
      properties:
        ageNanos: {type: integer, format: int64, description: 'Since it ended'}
        nanos: {type: integer, format: int64}
        hostDataNanos: {type: integer, format: int64}
        command: {type: string, description: 'Identifies it among the cluster''s commands'}
        host: {type: string}
        volume: {type: integer, format: int64}
        operation: {type: string}
        offset: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        error: {type: [string, 'null']}
    OwnerStep:
      type: object
      required: [ageNanos, nanos, groupNanos, command, request]
      properties:
        ageNanos: {type: integer, format: int64, description: 'Since it ended'}
        nanos: {type: integer, format: int64}
        groupNanos: {type: integer, format: int64}
        command: {type: string}
        request: {type: string, description: 'Identifies what was asked of the group'}
    GroupStep:
      type: object
      required: [ageNanos, nanos, deviceNanos, copiesNanos, request, last]
      properties:
        ageNanos: {type: integer, format: int64, description: 'Since it ended'}
        nanos: {type: integer, format: int64}
        deviceNanos: {type: integer, format: int64}
        copiesNanos: {type: integer, format: int64}
        request: {type: string, description: 'Identifies what was asked of the group'}
        last: {$ref: '#/components/schemas/LastReplica'}
