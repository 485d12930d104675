# The contract of the administration interface. ContractTest holds it against the routes and the
# records of the *Schemas, the one in cli against the verbs of the ashlar command.
#
# x-ashlar-verbs names the verbs that use an operation; none use what is for programs alone.
openapi: 3.1.0
info:
  title: Ashlar
  summary: Administration of a cluster of Ashlar, a replicated block store.
  description: >-
    Every node answers alike. Paths carry the version of the interface. Within it fields and
    operations are added, never renamed or given another meaning, and the second number of this
    document's version rises; ignore fields that you do not know. Requests with fields or query
    parameters that the node does not know are refused. HEAD answers as GET does, without the body.
  version: 1.1.0
  license:
    name: Apache License 2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:7480
    description: A node of a development cluster
tags:
  - {name: cluster, description: The cluster as a whole}
  - {name: nodes, description: Nodes and their devices}
  - {name: pools, description: Pools and placement groups}
  - {name: jobs, description: Work that takes long}
  - {name: volumes, description: Volumes}
  - {name: snapshots, description: Snapshots and clones}
  - {name: hosts, description: 'Hosts, host groups and what they see'}
  - {name: keys, description: Cluster keys}

paths:
  /v1/openapi.json:
    get:
      operationId: showContract
      tags: [cluster]
      summary: This document.
      description: >-
        `info.version` rises with what is added.
      x-ashlar-verbs: []
      responses:
        '200':
          description: An OpenAPI document
          content: {application/json: {schema: {type: object}}}
  /v1/status:
    get:
      operationId: showStatus
      tags: [cluster]
      summary: The cluster at a glance, also without a leader.
      description: >-
        Answered from this node's own view; `inTouch` tells whether it hears of a leader.
        `warnings` are what an operator should look after.
      x-ashlar-verbs: [status]
      responses:
        '200': {description: The cluster, content: {application/json: {schema: {$ref: '#/components/schemas/Status'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local:
    get:
      operationId: showLocal
      tags: [nodes]
      summary: What this node says of itself. For the other nodes.
      x-ashlar-verbs: []
      responses:
        '200': {description: The node that was asked, content: {application/json: {schema: {$ref: '#/components/schemas/Local'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/capacity:
    get:
      operationId: showCapacity
      tags: [cluster]
      summary: What there is room for, per pool and failure domain, and until when.
      description: >-
        What is left of a pool is what hosts could still write to it until the first of its
        nodes is full. `filling` tells when that is at the present growth. Nodes keep a
        sample a minute at first, and one an hour later, for three weeks; with fewer than
        ten it tells nothing.
      x-ashlar-verbs: [capacity]
      parameters: [{name: lose, in: query, description: A node; what losing it would leave, schema: {type: integer}}]
      responses:
        '200': {description: Room, content: {application/json: {schema: {$ref: '#/components/schemas/Capacity'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/capacity:
    get:
      operationId: showLocalCapacity
      tags: [nodes]
      summary: How this node's devices fill. For the other nodes.
      x-ashlar-verbs: []
      responses:
        '200': {description: Room on this node, content: {application/json: {schema: {$ref: '#/components/schemas/LocalCapacity'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/audit:
    get:
      operationId: listAudit
      tags: [cluster]
      summary: Who changed what, and when; the newest entries, the oldest of them first.
      description: >-
        The cluster keeps 4096 entries. Each node's log has its own older ones, and what was
        refused. There are no accounts: `user` is what the caller said in the header
        `Ashlar-User`, and `address` is where the request came from, or `cluster` for a
        volume that had its time in the trash.
      x-ashlar-verbs: [audit]
      parameters: [{name: limit, in: query, description: Most entries; 100 if absent, schema: {type: integer, minimum: 1, maximum: 4096}}]
      responses:
        '200': {description: Entries, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Audit'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /metrics:
    get:
      operationId: showMetrics
      tags: [nodes]
      summary: Metrics in Prometheus' text format.
      x-ashlar-verbs: []
      responses:
        '200': {description: Samples, content: {text/plain: {schema: {type: string}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/nodes:
    get:
      operationId: listNodes
      tags: [nodes]
      summary: All nodes, by number.
      x-ashlar-verbs: [node list]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Nodes, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Node'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}:
    parameters: [{$ref: '#/components/parameters/Node'}]
    get:
      operationId: showNode
      tags: [nodes]
      summary: One node.
      x-ashlar-verbs: [node show]
      responses:
        '200': {description: The node, content: {application/json: {schema: {$ref: '#/components/schemas/Node'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: removeNode
      tags: [nodes]
      summary: Forget a node that is empty and has been stopped. A voter gives its vote to another.
      description: >-
        Refused (`in_use`) while it holds placement groups, owns volumes, or runs. If there is nobody to take its vote, it is refused, too.
        Before it may join again its directories must be emptied.
      x-ashlar-verbs: [node remove]
      responses:
        '204': {description: It is forgotten}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}/state:
    parameters: [{$ref: '#/components/parameters/Node'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setNodeState
      tags: [nodes]
      summary: Cordon or drain a node, or end either.
      description: >-
        `CORDONED`: nothing new is put on the node. `DRAINING`: the same, and its replicas,
        leads and volumes move to other nodes, as a job. `ACTIVE` ends either, and cancels
        the job.
      x-ashlar-verbs: [node cordon, node drain, node uncordon]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/NodeState'}}}}
      responses:
        '200': {description: The node as it is then, content: {application/json: {schema: {$ref: '#/components/schemas/Node'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}/replace:
    parameters: [{$ref: '#/components/parameters/Node'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: replaceNode
      tags: [nodes]
      summary: Drain a node and have another take its place and its vote.
      description: >-
        The other node takes its place replica for replica, where the failure domains
        permit. To set the node's state ends it.
      x-ashlar-verbs: [node replace]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ReplaceNode'}}}}
      responses:
        '200': {description: The node that goes, content: {application/json: {schema: {$ref: '#/components/schemas/Node'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}/settings:
    parameters: [{$ref: '#/components/parameters/Node'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setNode
      tags: [nodes]
      summary: Set a node's weight or failure domain.
      description: >-
        `weight` is the node's share of the replicas in proportion to the others'; 0 stands
        for the capacity of its devices in GiB, which is where every node begins. An empty
        `failureDomain` stands for the one of the node's configuration. Replicas then move,
        as few as will do.
      x-ashlar-verbs: [node set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/NodeSettings'}}}}
      responses:
        '200': {description: The node as it is then, content: {application/json: {schema: {$ref: '#/components/schemas/Node'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/nodes/{node}/devices/{device}/replace:
    parameters:
      - {$ref: '#/components/parameters/Node'}
      - {name: device, in: path, required: true, description: Id of the device that has failed, schema: {type: string, format: uuid}}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: replaceDevice
      tags: [nodes]
      summary: Put a new device in the place of one that has failed.
      description: >-
        What is in its directory is set aside in it, as `aside-DEVICE`. Refused for the only
        newest copy of a placement group unless forced.
      x-ashlar-verbs: [device replace]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ReplaceDevice'}}}}
      responses:
        '204': {description: It would be replaced (with dryRun)}
        '200': {description: Both devices, content: {application/json: {schema: {$ref: '#/components/schemas/DeviceReplaced'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/pools:
    get:
      operationId: listPools
      tags: [pools]
      summary: All pools.
      x-ashlar-verbs: [pool list]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Pools, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Pool'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: createPool
      tags: [pools]
      summary: Create a pool with its placement groups.
      description: >-
        All but `compression` stays as it is created.
      x-ashlar-verbs: [pool create]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreatePool'}}}}
      responses:
        '201': {description: The pool, content: {application/json: {schema: {$ref: '#/components/schemas/Pool'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/pools/{pool}:
    parameters: [{name: pool, in: path, required: true, description: Name of a pool, schema: {type: string}}]
    get:
      operationId: showPool
      tags: [pools]
      summary: One pool.
      x-ashlar-verbs: [pool show]
      responses:
        '200': {description: The pool, content: {application/json: {schema: {$ref: '#/components/schemas/Pool'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: deletePool
      tags: [pools]
      summary: Delete a pool in which no volume lies, the trash included.
      description: >-
        409 names the first volume that lies there. The last pool stays.
      x-ashlar-verbs: [pool delete]
      responses:
        '204': {description: It is deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/pools/{pool}/settings:
    parameters: [{name: pool, in: path, required: true, description: Name of a pool, schema: {type: string}}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setPool
      tags: [pools]
      summary: Set whether a pool compresses what is written from now on.
      description: >-
        What is there stays as it is, and is read either way. Encrypted volumes do not
        shrink.
      x-ashlar-verbs: [pool set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/PoolSettings'}}}}
      responses:
        '200': {description: The pool as it is then, content: {application/json: {schema: {$ref: '#/components/schemas/Pool'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/pools/{pool}/qos:
    parameters: [{name: pool, in: path, required: true, description: Name of a pool, schema: {type: string}}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: limitPool
      tags: [pools]
      summary: Limit what hosts may ask of all volumes of a pool together.
      x-ashlar-verbs: [pool qos]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Qos'}}}}
      responses:
        '200': {description: The limits, content: {application/json: {schema: {$ref: '#/components/schemas/Qos'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: freePool
      tags: [pools]
      summary: Take the limits of a pool away.
      x-ashlar-verbs: [pool qos]
      responses:
        '204': {description: Nothing is limited}
        default: {$ref: '#/components/responses/Failure'}
  /v1/placement-groups:
    get:
      operationId: listPlacementGroups
      tags: [pools]
      summary: All placement groups with their members and health.
      x-ashlar-verbs: []
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Placement groups, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Group'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/placement-groups/{group}/digest:
    parameters:
      - {name: group, in: path, required: true, description: 'POOL.INDEX, for example 1.0', schema: {type: string}}
      - {name: after, in: query, description: Where to go on; what next said, schema: {type: string}}
      - {name: limit, in: query, description: Most chunks of a page, schema: {type: integer, minimum: 1, maximum: 4096}}
      - {name: blocks, in: query, description: 'Whether to count the blocks that are stored, which takes about as long again', schema: {type: boolean}}
    get:
      operationId: digestPlacementGroup
      tags: [pools]
      summary: This node's own digests of a group's chunks, to compare replicas by.
      description: >-
        Chunks that read as zeros are left out. Meant for a group without writes in flight.
      x-ashlar-verbs: []
      responses:
        '200': {description: A page of digests, content: {application/json: {schema: {$ref: '#/components/schemas/Digests'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/scrub:
    get:
      operationId: showScrubs
      tags: [jobs]
      summary: What scrubs do and have found, as far as the nodes answer.
      description: >-
        Counted since the nodes were started. `unrecoverable` are parts of volumes of which
        no copy is intact. `scrubbed` tells for each group how many seconds ago a light and
        a deep pass of it ended, as far as the process that leads it knows.
      x-ashlar-verbs: [scrub status]
      responses:
        '200': {description: Scrubs by node, content: {application/json: {schema: {$ref: '#/components/schemas/ScrubState'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/jobs:
    get:
      operationId: listJobs
      tags: [jobs]
      summary: All open jobs, and the last that ended.
      description: >-
        A job is a part of the replicated state, so it outlives any node. The last 256 that
        ended are kept.
      x-ashlar-verbs: [job list]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: 'Jobs, the oldest first', content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Job'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: startJob
      tags: [jobs]
      summary: Start a job.
      description: >-
        `REBUILD` is for a node that is silent. `FLATTEN` gives a volume a copy of its own
        of all that shows through it from snapshots below. `MOVE_POOL` brings a volume to
        another pool; its total grows with each round of copying. Refused (`exists`) while
        one like it is open. Rebuilds and rebalances also begin by themselves, as the
        cluster's settings say.
      x-ashlar-verbs: [rebalance, scrub start, node rebuild, volume flatten, volume move-pool]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/StartJob'}}}}
      responses:
        '201': {description: The job, content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/jobs/{job}:
    parameters: [{$ref: '#/components/parameters/Job'}]
    get:
      operationId: showJob
      tags: [jobs]
      summary: One job.
      description: >-
        `done` of `total` `unit`s; the total may grow. Times are those of the node that
        `startedBy` and `endedBy` name.
      x-ashlar-verbs: [job show]
      responses:
        '200': {description: The job, content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/jobs/{job}/pause:
    parameters: [{$ref: '#/components/parameters/Job'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: pauseJob
      tags: [jobs]
      summary: Have a job begin nothing new.
      description: >-
        Copies that are under way end, and a scrub stops at the next piece. Refused
        (`stale`) when the job has ended.
      x-ashlar-verbs: [job pause]
      responses:
        '200': {description: The job, content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/jobs/{job}/resume:
    parameters: [{$ref: '#/components/parameters/Job'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: resumeJob
      tags: [jobs]
      summary: Let a paused job go on.
      x-ashlar-verbs: [job resume]
      responses:
        '200': {description: The job, content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/jobs/{job}/cancel:
    parameters: [{$ref: '#/components/parameters/Job'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: cancelJob
      tags: [jobs]
      summary: End a job; what it has done stays.
      description: >-
        A cancelled drain makes its node active again. A cancelled rebuild does not begin
        again by itself for the same process of the node, nor a rebalance while nodes and
        pools are the same.
      x-ashlar-verbs: [job cancel]
      responses:
        '200': {description: The job, content: {application/json: {schema: {$ref: '#/components/schemas/Job'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/settings:
    get:
      operationId: showSettings
      tags: [cluster]
      summary: Settings of the whole cluster.
      x-ashlar-verbs: [cluster show, volume delete]
      responses:
        '200': {description: All settings, content: {application/json: {schema: {$ref: '#/components/schemas/Settings'}}}}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: changeSettings
      tags: [cluster]
      summary: Change the settings that are named; they hold at once.
      description: >-
        At first `awaySeconds` is 600, `movesPerNode` 8, `rebalance` true, `trashSeconds` a
        week, and `explicitAlua` false. A node copies to others at `copyBytesPerSecondMin`
        (2 MiB) while hosts keep it busy, and at up to `copyBytesPerSecondMax` (4 GiB) while
        they do not.
      x-ashlar-verbs: [cluster set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Settings'}}}}
      responses:
        '200': {description: All settings, content: {application/json: {schema: {$ref: '#/components/schemas/Settings'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/volumes:
    get:
      operationId: listVolumes
      tags: [volumes]
      summary: All volumes that are in use.
      x-ashlar-verbs: [volume list]
      parameters: [{name: label, in: query, description: 'Only those with these labels: KEY or KEY=VALUE, separated by commas', schema: {type: string}}, {$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Volumes, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Volume'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: createVolume
      tags: [volumes]
      summary: Create a volume.
      description: >-
        An encrypted volume needs a cluster key on all nodes.
      x-ashlar-verbs: [volume create]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateVolume'}}}}
      responses:
        '201': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    get:
      operationId: showVolume
      tags: [volumes]
      summary: One volume, and how it lies on the nodes.
      description: >-
        `refused` counts since the nodes that answer were started. `reservations` is there
        if hosts ever registered.
      x-ashlar-verbs: [volume show, volume export, volume import, volume delete]
      responses:
        '200': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: resizeVolume
      tags: [volumes]
      summary: Make a volume larger, without a pause; or smaller, if that is asked for and it has no data there.
      description: >-
        What is new reads as zeros. Hosts are told by a unit attention (2A/09) on every
        path, and use the new size when they have looked at all of theirs. A smaller size is
        refused (`invalid`) unless `shrink` is set. Then the volume shrinks if it has no
        data beyond the new end (else `holds_data`, `too_much` to look through, or `written`
        meanwhile), or in any case with `discardData`. It keeps its size if the client closes
        its connection before the change is submitted (`client_gone`).
      x-ashlar-verbs: [volume resize]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ResizeVolume'}}}}
      responses:
        '200': {description: The volume as it is then, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}, {name: now, in: query, description: Not by way of the trash, schema: {type: boolean}}]
      operationId: deleteVolume
      tags: [volumes]
      summary: Put a volume into the trash, where no host sees it; with now, delete it at once.
      description: >-
        Its mappings go, its data stays. If the cluster keeps no trash it is deleted at
        once, too. Refused while it has protected snapshots.
      x-ashlar-verbs: [volume delete]
      responses:
        '204': {description: It is deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/settings:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setVolume
      tags: [volumes]
      summary: Have a volume promise more than when it was made, while hosts use it.
      description: >-
        From the answer on all that the volume has acknowledged is on stable storage, and so
        is what comes. There is no way back to `replicated`, since hosts would not know that
        they have to flush.
      x-ashlar-verbs: [volume set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/VolumeSettings'}}}}
      responses:
        '200': {description: The volume as it is then, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/name:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: renameVolume
      tags: [volumes]
      summary: Give a volume another name; hosts notice nothing.
      x-ashlar-verbs: [volume rename]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/RenameVolume'}}}}
      responses:
        '200': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/labels:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    patch:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: labelVolume
      tags: [volumes]
      summary: Set labels of a volume, and remove others.
      description: >-
        A volume has 32 labels at most.
      x-ashlar-verbs: [volume label]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/LabelVolume'}}}}
      responses:
        '200': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/trash:
    get:
      operationId: listTrash
      tags: [volumes]
      summary: Volumes that were deleted and can be restored.
      description: >-
        Names are free again, so several may have the same one here. Each volume has the
        time that was set when it was deleted; the leading node counts it, whatever wall
        clocks say.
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
      tags: [volumes]
      summary: Delete a volume in the trash for good.
      x-ashlar-verbs: [volume purge]
      responses:
        '204': {description: It is deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/trash/{volume}/restore:
    parameters: [{$ref: '#/components/parameters/TrashedVolume'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: restoreVolume
      tags: [volumes]
      summary: Take a volume out of the trash.
      description: >-
        Who saw it, every host, hosts or groups, sees it again under the same LUN where that
        is free. Other mappings are to be made anew; so are all, if there were more than
        1024.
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
      tags: [volumes]
      summary: Remove all registrations and the reservation, whoever holds it.
      description: >-
        Registrants are told by a unit attention (2A/03).
      x-ashlar-verbs: [volume clear-reservations]
      responses:
        '204': {description: Nothing is reserved}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/write-protection:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: clearWriteProtection
      tags: [volumes]
      summary: Let hosts write to a volume that one of them has write-protected.
      description: >-
        `writeProtectedBy` of the volume names the initiator port that did it (SWP of SCSI's
        control mode page). All hosts are told by a unit attention (2A/01).
      x-ashlar-verbs: [volume clear-protection]
      responses:
        '204': {description: Hosts can write}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/any-host:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: mapVolumeToEveryHost
      tags: [hosts]
      summary: Show a volume to every host, known or not.
      description: >-
        It must be mapped to no host by itself.
      x-ashlar-verbs: [volume map]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/MapVolume'}}}}
      responses:
        '200': {description: The mapping, content: {application/json: {schema: {$ref: '#/components/schemas/GroupMapping'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: unmapVolumeFromEveryHost
      tags: [hosts]
      summary: Take a volume away from every host; then it can be mapped to some.
      x-ashlar-verbs: [volume unmap]
      responses:
        '204': {description: No host sees it}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/move:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      operationId: moveVolume
      tags: [volumes]
      summary: Move the ownership of a volume without an error for any host.
      description: >-
        Answers when the new owner serves. What keeps the volume from moving has a code,
        with status 409: `already_owner`, `move_in_progress`, `not_active` (cordoned),
        `node_silent`, `not_ready`, `not_drained`, `rejected`, `given_up`, `overtaken`. In
        each case the volume has an owner that serves it.
      x-ashlar-verbs: [volume move]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/MoveVolume'}}}}
      responses:
        '200': {description: The new owner serves, content: {application/json: {schema: {$ref: '#/components/schemas/Moved'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/space:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    get:
      operationId: showUsedSpace
      tags: [volumes]
      summary: 'How much of a volume is not free, in a part of it; one copy counted, and what it shares with snapshots and clones. Nothing is read for it.'
      description: >-
        Where there has never been a snapshot, a chunk counts whole.
      x-ashlar-verbs: [volume show]
      parameters: [{name: offset, in: query, description: 'Where to begin, in bytes: 0, then what next said', schema: {type: integer, format: int64, minimum: 0}}]
      responses:
        '200': {description: One part, content: {application/json: {schema: {$ref: '#/components/schemas/SpacePart'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/fence-proof:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    get:
      operationId: showFenceProof
      tags: [volumes]
      summary: Fence certificates of a volume, as far as nodes remember them.
      description: >-
        `ownerChanges` have a `cause` (`REQUESTED`, `IMPLICIT`, `FAILOVER`, `GIVEN_UP`), the
        processes, what was drained and held, the time of each step in milliseconds after
        `began`, and the `confirmations` of the placement groups; `ingressSwitches` are
        those of hosts. A node keeps the last 16 of each kind for a volume, 1024 in all, in
        memory; its log keeps them longer. Steps of the former owner are as late as one
        message took.
      x-ashlar-verbs: [volume fence-proof]
      responses:
        '200': {description: 'Certificates, the oldest first', content: {application/json: {schema: {$ref: '#/components/schemas/FenceProof'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/volumes/{id}/fence-proof:
    parameters: [{name: id, in: path, required: true, description: Id of a volume, schema: {type: integer, format: int64}}]
    get:
      operationId: showLocalFenceProof
      tags: [volumes]
      summary: The same, of this node alone. For the other nodes.
      x-ashlar-verbs: []
      responses:
        '200': {description: 'Certificates, the oldest first', content: {application/json: {schema: {$ref: '#/components/schemas/FenceProof'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/qos:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: limitVolume
      tags: [volumes]
      summary: Limit what hosts may ask of a volume.
      description: >-
        What is left out is not limited. The limits hold at once.
      x-ashlar-verbs: [volume qos]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Qos'}}}}
      responses:
        '200': {description: The limits, content: {application/json: {schema: {$ref: '#/components/schemas/Qos'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: freeVolume
      tags: [volumes]
      summary: Take the limits of a volume away.
      x-ashlar-verbs: [volume qos]
      responses:
        '204': {description: Nothing is limited}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/statistics:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    get:
      parameters: [{$ref: '#/components/parameters/Seconds'}]
      operationId: showStatistics
      tags: [volumes]
      summary: What hosts do with a volume now.
      description: >-
        The answer comes when the time is over. `others` are flushes, trims and changes of
        reservations. A command counts once, whatever its length; what is refused does not.
      x-ashlar-verbs: []
      responses:
        '200': {description: Measured for the time asked for, content: {application/json: {schema: {$ref: '#/components/schemas/VolumeActivity'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/statistics:
    get:
      parameters: [{$ref: '#/components/parameters/Seconds'}]
      operationId: listStatistics
      tags: [volumes]
      summary: What hosts do with all volumes now, and with nodes as their owners.
      x-ashlar-verbs: [top]
      responses:
        '200': {description: Measured for the time asked for, content: {application/json: {schema: {$ref: '#/components/schemas/Activity'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/local/statistics:
    get:
      operationId: showLocalStatistics
      tags: [volumes]
      summary: What this process has counted as owner. For the other nodes.
      x-ashlar-verbs: []
      responses:
        '200': {description: Counts since it was started, content: {application/json: {schema: {$ref: '#/components/schemas/OwnerCounts'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/snapshots:
    get:
      operationId: listSnapshots
      tags: [snapshots]
      summary: Snapshots of all volumes, the oldest of each first.
      x-ashlar-verbs: [snapshot list, volume import]
      parameters: [{name: volume, in: query, description: Only those of this volume, schema: {type: string}}, {$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Snapshots, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Snapshot'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: createSnapshot
      tags: [snapshots]
      summary: Take a snapshot of volumes, of all at one point in time.
      description: >-
        If it has a write, it has all that was acknowledged before that was sent, to
        whichever of the volumes. Hosts wait for a moment and get no error. If
        `unknown_outcome` answers, look for the snapshots.
      x-ashlar-verbs: [snapshot create, volume export]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateSnapshot'}}}}
      responses:
        '201': {description: One for each volume, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Snapshot'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/schedules:
    get:
      operationId: listSchedules
      tags: [snapshots]
      summary: Snapshots that are taken by themselves.
      x-ashlar-verbs: [snapshot schedule list, snapshot schedule set]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Schedules, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Schedule'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/schedules/{schedule}:
    parameters: [{name: schedule, in: path, required: true, description: Name of the schedule, schema: {type: string}}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setSchedule
      tags: [snapshots]
      summary: Make a schedule, or change it.
      description: >-
        Snapshots are named by their time in UTC, for example `hourly-20261217-1000`. Each
        volume keeps the newest `keep` of them; one that is renamed or protected stays, and
        so does one that a clone rests on. After a time without a leader only the newest
        point is made up for. With `dryRun`, `surplus` tells what a smaller `keep` would
        delete.
      x-ashlar-verbs: [snapshot schedule set]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/SetSchedule'}}}}
      responses:
        '200': {description: The schedule, content: {application/json: {schema: {$ref: '#/components/schemas/Schedule'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: deleteSchedule
      tags: [snapshots]
      summary: Delete a schedule; the snapshots that it took stay.
      x-ashlar-verbs: [snapshot schedule delete]
      responses:
        '204': {description: It is deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    get:
      operationId: showSnapshot
      tags: [snapshots]
      summary: One snapshot.
      x-ashlar-verbs: [snapshot show, volume export]
      responses:
        '200': {description: The snapshot, content: {application/json: {schema: {$ref: '#/components/schemas/Snapshot'}}}}
        default: {$ref: '#/components/responses/Failure'}
    patch:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: changeSnapshot
      tags: [snapshots]
      summary: Rename a snapshot, protect it, or take that back.
      x-ashlar-verbs: [snapshot rename, snapshot protect, snapshot unprotect]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/ChangeSnapshot'}}}}
      responses:
        '200': {description: The snapshot, content: {application/json: {schema: {$ref: '#/components/schemas/Snapshot'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: deleteSnapshot
      tags: [snapshots]
      summary: Delete a snapshot that no volume rests on.
      description: >-
        Refused (`in_use`) if it is protected or a clone rests on it. Its space comes back
        by and by.
      x-ashlar-verbs: [snapshot delete, volume export]
      responses:
        '204': {description: It is deleted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}/extents:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    get:
      operationId: listExtents
      tags: [snapshots]
      summary: Where a snapshot may differ from another one, or what it has. No data is read for it, so more may be told than is so, never less.
      x-ashlar-verbs: [snapshot diff, volume export]
      parameters:
        - {name: from, in: query, description: 'What it is compared with: a snapshot of the volume, or VOLUME@SNAPSHOT of one that shares with it. All that is there if absent', schema: {type: string}}
        - {name: offset, in: query, description: 'Where to begin, in bytes: 0, then what next said', schema: {type: integer, format: int64, minimum: 0}}
        - {name: limit, in: query, description: Most extents of a page, schema: {type: integer, minimum: 1, maximum: 10000}}
      responses:
        '200': {description: A page of extents; it may be empty and not the last, content: {application/json: {schema: {$ref: '#/components/schemas/Extents'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}/space:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    get:
      operationId: showOwnSpace
      tags: [snapshots]
      summary: 'How much only this snapshot shows, in a part of the volume: deleting it frees that at most. Nothing is read for it.'
      description: >-
        Of a volume's first layer all blocks of a chunk count that may be there.
      x-ashlar-verbs: [snapshot show]
      parameters: [{name: offset, in: query, description: 'Where to begin, in bytes: 0, then what next said', schema: {type: integer, format: int64, minimum: 0}}]
      responses:
        '200': {description: One part, content: {application/json: {schema: {$ref: '#/components/schemas/SpacePart'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}/data:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    get:
      operationId: readSnapshot
      tags: [snapshots]
      summary: A piece of what a snapshot contains. It ends early at the end of the volume.
      x-ashlar-verbs: [volume export]
      parameters:
        - {name: offset, in: query, description: 'In bytes, a multiple of 4096; 0 if absent', schema: {type: integer, format: int64, minimum: 0}}
        - {name: length, in: query, description: 'In bytes, a multiple of 4096; the most if absent', schema: {type: integer, minimum: 4096, maximum: 1048576}}
      responses:
        '200':
          description: The data
          headers:
            Ashlar-Crc32c: {description: 'CRC-32C of the data, from the checksums with which it came into the cluster: eight hexadecimal digits', schema: {type: string}}
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        '204': {description: It reads as zeros}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}/rollback:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: rollBack
      tags: [snapshots]
      summary: Make a volume show a snapshot again; what it showed is kept by another.
      description: >-
        Hosts are not told: unmount the volume first.
      x-ashlar-verbs: [snapshot rollback]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/RollBack'}}}}
      responses:
        '200': {description: The one that keeps what the volume showed, content: {application/json: {schema: {$ref: '#/components/schemas/Snapshot'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/rewind:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: rewind
      tags: [snapshots]
      summary: Make a volume show its newest snapshot up to a time; what it showed is kept by another.
      description: >-
        After a rollback the newest snapshot is the one that the volume went back to, and
        not what it kept. Refused (`cannot_tell`, 409) where that is not known, as after a
        host has formatted the volume; then choose a snapshot yourself.
      x-ashlar-verbs: [volume rewind]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/Rewind'}}}}
      responses:
        '200': {description: What the volume shows now, content: {application/json: {schema: {$ref: '#/components/schemas/Rewound'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/snapshots/{snapshot}/clone:
    parameters: [{$ref: '#/components/parameters/Volume'}, {$ref: '#/components/parameters/Snapshot'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: cloneVolume
      tags: [snapshots]
      summary: Create a volume that begins with what a snapshot has.
      x-ashlar-verbs: [volume clone]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CloneVolume'}}}}
      responses:
        '201': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/volumes/{volume}/import:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: beginImport
      tags: [snapshots]
      summary: Make a volume from a stream, or bring it up to date by one. Until that is finished nobody else uses it. Repeat it with resume until it is ready.
      description: >-
        docs/export-format.md describes the stream.
      x-ashlar-verbs: [volume import]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/BeginImport'}}}}
      responses:
        '200': {description: Where to begin, content: {application/json: {schema: {$ref: '#/components/schemas/Import'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: cancelImport
      tags: [snapshots]
      summary: Give an import up. The volume shows what it did before, or goes if it was made for it.
      x-ashlar-verbs: [volume import]
      responses:
        '204': {description: Nothing is left of it}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/import/data:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      operationId: writeImport
      tags: [snapshots]
      summary: Write a piece of the stream, or zeros if there is no body. It can be repeated.
      x-ashlar-verbs: [volume import]
      parameters:
        - {name: stream, in: query, required: true, description: Which one, schema: {type: string, format: uuid}}
        - {name: offset, in: query, description: In the volume; 0 if absent, schema: {type: integer, format: int64, minimum: 0}}
        - {name: length, in: query, description: Of zeros, schema: {type: integer, format: int64, minimum: 0}}
        - {name: checksum, in: query, description: 'CRC-32C of the body, eight hexadecimal digits', schema: {type: string}}
      requestBody: {required: false, content: {application/octet-stream: {schema: {type: string, format: binary, maxLength: 1048576}}}}
      responses:
        '204': {description: It is on stable storage}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/import/position:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    put:
      operationId: noteImport
      tags: [snapshots]
      summary: Note up to where all of the stream is written, for who has to go on.
      x-ashlar-verbs: [volume import]
      parameters:
        - {name: stream, in: query, required: true, description: Which one, schema: {type: string, format: uuid}}
        - {name: position, in: query, required: true, description: In the volume, schema: {type: integer, format: int64, minimum: 0}}
      responses:
        '204': {description: It is noted}
        default: {$ref: '#/components/responses/Failure'}
  /v1/volumes/{volume}/import/finish:
    parameters: [{$ref: '#/components/parameters/Volume'}]
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: finishImport
      tags: [snapshots]
      summary: All of the stream has come and was good. From here on it is seen.
      description: >-
        It takes a snapshot if it is given `snapshot` and `id`.
      x-ashlar-verbs: [volume import]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/FinishImport'}}}}
      responses:
        '200': {description: The volume, content: {application/json: {schema: {$ref: '#/components/schemas/Volume'}}}}
        default: {$ref: '#/components/responses/Failure'}

  /v1/hosts:
    get:
      operationId: listHosts
      tags: [hosts]
      summary: All hosts and what they see.
      x-ashlar-verbs: [host list]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Hosts, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Host'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: createHost
      tags: [hosts]
      summary: Make a host known.
      x-ashlar-verbs: [host create]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateHost'}}}}
      responses:
        '201': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/hosts/{host}:
    parameters: [{$ref: '#/components/parameters/Host'}]
    get:
      operationId: showHost
      tags: [hosts]
      summary: One host and what it sees.
      x-ashlar-verbs: [host show]
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: deleteHost
      tags: [hosts]
      summary: Forget a host that sees nothing any more, and its secrets.
      x-ashlar-verbs: [host delete]
      responses:
        '204': {description: It is forgotten}
        default: {$ref: '#/components/responses/Failure'}
  /v1/hosts/{host}/chap:
    parameters: [{$ref: '#/components/parameters/Host'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: setChap
      tags: [hosts]
      summary: Ask a host for a secret at each login.
      description: >-
        Secrets have 12 to 128 printable ASCII letters without spaces, and the two must
        differ. Nothing answers or logs them. Logins from then on are asked for them;
        sessions that stand are left alone.
      x-ashlar-verbs: [host chap]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/HostChap'}}}}
      responses:
        '200': {description: 'The host, without its secrets', content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: removeChap
      tags: [hosts]
      summary: Ask a host for no secret any more.
      x-ashlar-verbs: [host chap]
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/hosts/{host}/nqns/{nqn}:
    parameters:
      - {$ref: '#/components/parameters/Host'}
      - {name: nqn, in: path, required: true, description: The host's name for NVMe, schema: {type: string}}
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: addNqn
      tags: [hosts]
      summary: Give a host a name by which it connects with NVMe.
      description: >-
        By it the host sees the volumes that are mapped to it. A host has up to 16 such names.
      x-ashlar-verbs: [host nqn]
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: removeNqn
      tags: [hosts]
      summary: Take such a name away; connections by it are closed.
      x-ashlar-verbs: [host nqn]
      responses:
        '200': {description: The host, content: {application/json: {schema: {$ref: '#/components/schemas/Host'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/keys:
    get:
      operationId: listKeys
      tags: [keys]
      summary: Cluster keys, the newest last; who has them, and what is sealed with them.
      x-ashlar-verbs: [key list]
      responses:
        '200': {description: Cluster keys, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Key'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/keys/rotate:
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: rotateKeys
      tags: [keys]
      summary: Seal everything with the newest cluster key, which all nodes must have.
      description: >-
        `key_missing` names a node that lacks it.
      x-ashlar-verbs: [key rotate]
      responses:
        '200': {description: What was sealed anew, content: {application/json: {schema: {$ref: '#/components/schemas/KeysRotated'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/stream-keys:
    post:
      operationId: makeStreamKey
      tags: [keys]
      summary: A new key for a sealed stream, in clear and for the stream's header. The cluster keeps neither.
      x-ashlar-verbs: [volume export]
      responses:
        '201': {description: The key, content: {application/json: {schema: {$ref: '#/components/schemas/StreamKey'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/stream-keys/open:
    post:
      operationId: openStreamKey
      tags: [keys]
      summary: The key of a sealed stream in clear. The node must have the cluster key that seals it.
      description: >-
        `key_missing` answers if it does not.
      x-ashlar-verbs: [volume export, volume import]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/OpenStreamKey'}}}}
      responses:
        '200': {description: The key, content: {application/json: {schema: {$ref: '#/components/schemas/StreamKey'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/mappings:
    get:
      operationId: listMappings
      tags: [hosts]
      summary: Which host sees which volume.
      x-ashlar-verbs: []
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Mappings, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Mapping'}}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/hosts/{host}/volumes/{volume}:
    parameters: [{$ref: '#/components/parameters/Host'}, {$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: mapVolume
      tags: [hosts]
      summary: Show a volume to a host.
      x-ashlar-verbs: [volume map]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/MapVolume'}}}}
      responses:
        '200': {description: The mapping, content: {application/json: {schema: {$ref: '#/components/schemas/Mapping'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: unmapVolume
      tags: [hosts]
      summary: Take a volume away from a host.
      description: >-
        Not for what comes from a group: that is unmapped from the group.
      x-ashlar-verbs: [volume unmap]
      responses:
        '204': {description: The host does not see it any more}
        default: {$ref: '#/components/responses/Failure'}

  /v1/host-groups:
    get:
      operationId: listHostGroups
      tags: [hosts]
      summary: All host groups.
      x-ashlar-verbs: [host-group list]
      parameters: [{$ref: '#/components/parameters/Limit'}, {$ref: '#/components/parameters/After'}]
      responses:
        '200': {description: Host groups, content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/HostGroup'}}}}}
        default: {$ref: '#/components/responses/Failure'}
    post:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: createHostGroup
      tags: [hosts]
      summary: Make a host group.
      description: >-
        All hosts of a group see its volumes under the same LUNs.
      x-ashlar-verbs: [host-group create]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/CreateHostGroup'}}}}
      responses:
        '201': {description: The group, content: {application/json: {schema: {$ref: '#/components/schemas/HostGroup'}}}}
        default: {$ref: '#/components/responses/Failure'}
  /v1/host-groups/{group}:
    parameters: [{$ref: '#/components/parameters/HostGroup'}]
    get:
      operationId: showHostGroup
      tags: [hosts]
      summary: One host group.
      x-ashlar-verbs: [host-group show]
      responses:
        '200': {description: The group, content: {application/json: {schema: {$ref: '#/components/schemas/HostGroup'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: deleteHostGroup
      tags: [hosts]
      summary: Forget a group that has no mappings; its hosts stay.
      x-ashlar-verbs: [host-group delete]
      responses:
        '204': {description: It is forgotten}
        default: {$ref: '#/components/responses/Failure'}
  /v1/host-groups/{group}/hosts/{host}:
    parameters: [{$ref: '#/components/parameters/HostGroup'}, {$ref: '#/components/parameters/Host'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: joinHostGroup
      tags: [hosts]
      summary: Put a host into a group.
      description: >-
        Refused if the host uses one of the group's LUNs, or sees one of its volumes
        otherwise. A group has 256 hosts at most.
      x-ashlar-verbs: [host-group add]
      responses:
        '200': {description: The group, content: {application/json: {schema: {$ref: '#/components/schemas/HostGroup'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: leaveHostGroup
      tags: [hosts]
      summary: Take a host out of a group.
      x-ashlar-verbs: [host-group remove]
      responses:
        '204': {description: The host is not in it any more}
        default: {$ref: '#/components/responses/Failure'}
  /v1/host-groups/{group}/volumes/{volume}:
    parameters: [{$ref: '#/components/parameters/HostGroup'}, {$ref: '#/components/parameters/Volume'}]
    put:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: mapVolumeToGroup
      tags: [hosts]
      summary: Show a volume to all hosts of a group.
      x-ashlar-verbs: [volume map]
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/components/schemas/MapVolume'}}}}
      responses:
        '200': {description: The mapping, content: {application/json: {schema: {$ref: '#/components/schemas/GroupMapping'}}}}
        default: {$ref: '#/components/responses/Failure'}
    delete:
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}, {$ref: '#/components/parameters/DryRun'}]
      operationId: unmapVolumeFromGroup
      tags: [hosts]
      summary: Take a volume away from the hosts of a group.
      x-ashlar-verbs: [volume unmap]
      responses:
        '204': {description: Its hosts do not see it any more by the group}
        default: {$ref: '#/components/responses/Failure'}

components:
  parameters:
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        Names the request, best by a random UUID. Repeated with the same key, to any node, it is done
        once and answered as the first time. The cluster remembers the last 1024 of them.
      schema: {type: string, maxLength: 64, pattern: '^[!-~]*$'}
    DryRun:
      name: dryRun
      in: query
      description: >-
        If true, the request is judged and answered as ever, and nothing is changed. Where only the
        doing shows what is made, 204 answers.
      schema: {type: boolean}
    Limit:
      name: limit
      in: query
      description: >-
        Most items of the answer. If there are more, its header Link has the next part, with
        rel="next" (RFC 8288). All items if absent.
      schema: {type: integer, minimum: 1, maximum: 10000}
    After: {name: after, in: query, description: 'Where to go on, as the header Link of the former answer says', schema: {type: string}}
    Node: {name: node, in: path, required: true, description: Number of a node, schema: {type: integer, minimum: 1, maximum: 65535}}
    Seconds: {name: seconds, in: query, description: How long to measure; 1 if absent, schema: {type: integer, minimum: 1, maximum: 30}}
    Job: {name: job, in: path, required: true, description: Number of a job, schema: {type: integer, format: int64}}
    Volume: {name: volume, in: path, required: true, description: Name of a volume, schema: {type: string}}
    Snapshot: {name: snapshot, in: path, required: true, description: 'Name of a snapshot of the volume; for its extents and data its id, too', schema: {type: string}}
    TrashedVolume: {name: volume, in: path, required: true, description: Id or name of a volume in the trash, schema: {type: string}}
    Host: {name: host, in: path, required: true, description: Initiator name of a host, schema: {type: string}}
    HostGroup: {name: group, in: path, required: true, description: Name of a host group, schema: {type: string}}
  responses:
    Failure:
      description: >-
        It was not done. Codes that matter to programs: out_of_touch (this node hears of no leader;
        ask another) and unknown_outcome (nobody knows whether the change was made).
      content: {application/json: {schema: {$ref: '#/components/schemas/Failure'}}}

  schemas:
    Failure:
      type: object
      required: [code, message, remedy]
      properties:
        code: {type: string, description: For programs}
        message: {type: string, description: What is wrong}
        remedy: {type: string, description: What to do}
    Capacity:
      type: object
      description: Bytes are those on devices, with all copies.
      required: [capacityBytes, usedBytes, promisedBytes, leftBytes, pools, failureDomains, filling, silent]
      properties:
        capacityBytes: {type: integer, format: int64}
        usedBytes: {type: integer, format: int64}
        promisedBytes: {type: integer, format: int64, description: What volumes would take if hosts wrote all of them}
        leftBytes: {type: integer, format: int64}
        pools: {type: array, items: {$ref: '#/components/schemas/PoolCapacity'}}
        failureDomains: {type: array, items: {$ref: '#/components/schemas/DomainCapacity'}}
        filling: {$ref: '#/components/schemas/Filling'}
        silent: {type: array, items: {type: integer}, description: 'Nodes that do not answer, of which nothing is counted'}
        loss: {anyOf: [{$ref: '#/components/schemas/Loss'}, {type: 'null'}]}
    PoolCapacity:
      type: object
      required: [name, replicas, usedBytes, promisedBytes, trashBytes, leftBytes]
      properties:
        name: {type: string}
        replicas: {type: integer}
        usedBytes: {type: integer, format: int64, description: 'About: used bytes of devices are divided as the blocks on them are'}
        promisedBytes: {type: integer, format: int64}
        trashBytes: {type: integer, format: int64, description: 'Of the promised ones, those of volumes in the trash'}
        leftBytes: {type: integer, format: int64, description: 'What hosts could still write to it, if to no other, until its first node is full'}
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
        bytesPerDay: {type: [integer, 'null'], format: int64, description: Null while too little is known}
        daysUntilFull: {type: [number, 'null'], description: Until the first node is full; null if none fills}
        node: {type: [integer, 'null'], description: The one that is full first}
        samples: {type: integer, description: What it rests on}
        seconds: {type: integer, format: int64, description: That the samples cover}
    Loss:
      type: object
      required: [node, capacityBytes, leftBytes, unavailableGroups, lostGroups, problems]
      properties:
        node: {type: integer}
        capacityBytes: {type: integer, format: int64}
        leftBytes: {type: integer, format: int64, description: When all copies are made anew; negative if there is no room}
        unavailableGroups: {type: integer, description: Groups that take no writes until then}
        lostGroups: {type: integer, description: Groups of which it has the only copy in sync}
        problems: {type: array, items: {type: string}}
    LocalCapacity:
      type: object
      required: [node, capacityBytes, usedBytes, availableBytes, blocks, samples, seconds]
      properties:
        node: {type: integer}
        capacityBytes: {type: integer, format: int64}
        usedBytes: {type: integer, format: int64}
        availableBytes: {type: integer, format: int64, description: 'What hosts can still write, without the reserves'}
        blocks: {type: object, additionalProperties: {type: integer, format: int64}, description: About how many of each pool it holds}
        bytesPerDay: {type: [integer, 'null'], format: int64}
        samples: {type: integer}
        seconds: {type: integer, format: int64}
    Audit:
      type: object
      required: [index, time, address, node, action]
      properties:
        index: {type: integer, format: int64, description: Log index of the change}
        time: {type: string, format: date-time}
        user: {type: [string, 'null'], description: As the caller said; nobody has proved it}
        address: {type: string, description: Where the request came from}
        node: {type: integer, description: The one that was asked}
        action: {type: string, description: Method and path}
        detail: {type: [string, 'null'], description: 'Query and body, without secrets'}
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
        respondent: {type: integer, description: The node that answers}
        inTouch: {type: boolean, description: Whether it hears of a leader}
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
    LostLink:
      type: object
      description: 'Nothing from one node arrives at the other, though both live.'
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
        reasons: {type: object, additionalProperties: {type: integer}, description: Why some are not healthy}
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
        up: {type: boolean, description: Whether its registered process answers now}
        inTouch: {type: boolean}
        leader: {type: boolean}
        incarnation: {type: string, description: Of its process}
        failureDomain: {type: string}
        weight: {type: integer, format: int64}
        voter: {type: boolean}
        adminState: {type: string, enum: [ACTIVE, CORDONED, DRAINING]}
        heir: {type: [integer, 'null'], description: The node that takes its place}
        addresses: {$ref: '#/components/schemas/Addresses'}
        primaries: {type: integer, description: Groups that it leads}
        replicas: {type: integer, description: Groups that it is a member of}
        volumes: {type: integer, description: Volumes that it owns}
        planned: {type: integer, description: Groups that it ought to hold}
        leaving: {type: integer, description: Groups that it is to give up}
        obstacle: {type: [string, 'null'], description: Why it cannot become empty}
        devices: {type: array, items: {$ref: '#/components/schemas/Device'}}
    Addresses:
      type: object
      required: [iscsi, data, liveness, raft, api]
      properties:
        iscsi: {type: string}
        data: {type: string}
        liveness: {type: string}
        raft: {type: string}
        api: {type: string}
        nvme: {type: [string, 'null'], description: Absent if it serves no NVMe}
    Device:
      type: object
      description: What is null is unknown, since the node does not answer.
      required: [id]
      properties:
        id: {type: string, format: uuid}
        capacityBytes: {type: [integer, 'null'], format: int64}
        usedBytes: {type: [integer, 'null'], format: int64}
        writable: {type: [boolean, 'null']}
        nearlyFull: {type: [boolean, 'null']}
        failure: {type: [string, 'null'], description: Why it is not used any more}
        directory: {type: [string, 'null']}
        fileSystemUsedBytes: {type: [integer, 'null'], format: int64}
        fileSystemFreeBytes: {type: [integer, 'null'], format: int64}
        formerLayoutBytes: {type: [integer, 'null'], format: int64, description: 'Still to be moved from where a former version stored them, about'}
        sizeBytes: {type: [integer, 'null'], format: int64, description: 'Of its file system, or the configured limit; `capacityBytes` is the part that the device can use'}
    ReplaceDevice:
      type: object
      additionalProperties: false
      properties:
        force: {type: [boolean, 'null'], description: Even if it has the only newest copy of something}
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
    NodeKeys:
      type: object
      required: [ids]
      properties:
        ids: {type: array, items: {type: string}, description: 'Cluster keys that the node has, the newest last'}
        problem: {type: [string, 'null'], description: What is wrong with its key file}
    Key:
      type: object
      required: [id, nodes, volumes, hosts]
      properties:
        id: {type: string}
        nodes: {type: array, items: {type: integer}, description: That answer and have it}
        volumes: {type: integer, description: Whose keys are sealed with it}
        hosts: {type: integer, description: Whose secrets are sealed with it}
    StreamKey:
      type: object
      required: [key, sealed, secret]
      properties:
        key: {type: string, description: Id of the cluster key that seals it}
        sealed: {type: string, description: "For the stream's header, in Base64"}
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
        volumes: {type: integer, description: Whose keys were sealed with another one}
        hosts: {type: integer, description: 'Whose secrets were sealed with another one, or not at all'}
    NodeScrub:
      type: object
      required: [groups, running, waiting, lightDone, deepDone, chunks, bytes, damaged, repaired, inconsistent, unrecoverable, problems]
      properties:
        groups: {type: integer, description: That it leads}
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
        inconsistent: {type: integer, format: int64, description: Blocks of which intact copies differed; that must never be}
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
        nodes: {type: object, additionalProperties: {$ref: '#/components/schemas/NodeScrub'}}
    Job:
      type: object
      required: [id, kind, state, done, total, unit, started, startedBy]
      properties:
        id: {type: integer, format: int64}
        kind: {type: string, description: 'DRAIN, REBUILD, REBALANCE, SCRUB, FLATTEN or MOVE_POOL; more are to come'}
        node: {type: [integer, 'null']}
        volume: {type: [string, 'null']}
        deep: {type: [boolean, 'null']}
        pool: {type: [string, 'null'], description: 'Of MOVE_POOL: where the volume goes'}
        state: {type: string, enum: [RUNNING, PAUSED, CANCELLED, DONE, FAILED]}
        note: {type: [string, 'null'], description: 'Why it does not get on, or how it ended'}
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
        deep: {type: [boolean, 'null'], description: 'For SCRUB: read every block of every copy'}
        pool: {type: [string, 'null'], description: 'For MOVE_POOL: where the volume is to lie'}
    Settings:
      type: object
      additionalProperties: false
      properties:
        awaySeconds: {type: [integer, 'null'], format: int64, description: How long a node is silent until its copies are made anew elsewhere}
        movesPerNode: {type: [integer, 'null'], description: Most groups that a node learns or teaches at a time}
        rebalance: {type: [boolean, 'null'], description: Whether data is evened out by itself}
        copyBytesPerSecondMin: {type: [integer, 'null'], format: int64}
        copyBytesPerSecondMax: {type: [integer, 'null'], format: int64}
        explicitAlua: {type: [boolean, 'null'], description: 'Whether hosts may move volumes, too'}
        trashSeconds: {type: [integer, 'null'], format: int64, description: How long volumes that are deleted from now on can be restored; 0 for not at all}
    Pool:
      type: object
      required: [id, name, placementGroups, replicas, inSyncMin, compression, volumes]
      properties:
        id: {type: integer}
        name: {type: string}
        placementGroups: {type: integer}
        replicas: {type: integer}
        inSyncMin: {type: integer, description: With fewer copies in sync a group takes no writes}
        compression: {type: string, enum: [none, lz4], description: Of what is written from now on}
        volumes: {type: integer}
        qos: {anyOf: [{$ref: '#/components/schemas/Qos'}, {type: 'null'}]}
    Qos:
      type: object
      description: What is absent is not limited.
      additionalProperties: false
      properties:
        iops: {type: [integer, 'null'], format: int64, description: 'Commands per second, from 10 on'}
        bytesPerSecond: {type: [integer, 'null'], format: int64, description: 'Of their data, from 1 MiB on'}
        burstSeconds: {type: [integer, 'null'], format: int64, description: What was left unused for so long may be used at once}
    Activity:
      type: object
      required: [seconds, nodes, volumes]
      properties:
        seconds: {type: integer, description: How long was measured}
        nodes: {type: array, items: {$ref: '#/components/schemas/NodeActivity'}, description: Those that answered}
        volumes: {type: array, items: {$ref: '#/components/schemas/VolumeActivity'}}
    NodeActivity:
      type: object
      description: As owner of volumes.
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
        queueDepth: {type: integer, description: Parts of commands at the owner at the end}
        reads: {$ref: '#/components/schemas/IoActivity'}
        writes: {$ref: '#/components/schemas/IoActivity'}
        others: {$ref: '#/components/schemas/IoActivity'}
    IoActivity:
      type: object
      description: Times are those at the volume's owner, within 7 %; null if there was no command.
      required: [perSecond, bytesPerSecond, operations, bytes]
      properties:
        perSecond: {type: number}
        bytesPerSecond: {type: number}
        meanMillis: {type: [number, 'null']}
        p50Millis: {type: [number, 'null']}
        p90Millis: {type: [number, 'null']}
        p99Millis: {type: [number, 'null']}
        p999Millis: {type: [number, 'null']}
        operations: {type: integer, format: int64, description: Since the nodes that answer were started}
        bytes: {type: integer, format: int64}
        stages: {anyOf: [{$ref: '#/components/schemas/Stages'}, {type: 'null'}]}
    Stages:
      type: object
      description: What the mean command waited for, one after the other
      required: [hostDataMillis, forwardingMillis, admissionMillis, networkMillis, groupMillis, deviceMillis, copiesMillis]
      properties:
        hostDataMillis: {type: number, description: Until all that is to be written had come from the host}
        forwardingMillis: {type: number, description: To the volume's owner and back}
        admissionMillis: {type: number, description: 'Until it was its turn at the owner: order, limits, fences'}
        networkMillis: {type: number, description: From the owner to the placement group and back}
        groupMillis: {type: number, description: 'At the group, but for the two below'}
        deviceMillis: {type: number, description: Until the device of the member that was asked had done it}
        copiesMillis: {type: number, description: From then until all other members had stored it}
    OwnerCounts:
      type: object
      required: [node, incarnation, nanos, volumes]
      properties:
        node: {type: integer}
        incarnation: {type: string, description: Another one begins at 0}
        nanos: {type: integer, format: int64, description: 'When that was, by a clock of its own'}
        volumes: {type: array, items: {$ref: '#/components/schemas/VolumeCounts'}}
    VolumeCounts:
      type: object
      required: [volume, queueDepth, reads, writes, others, stages]
      properties:
        volume: {type: integer, format: int64, description: Its id}
        queueDepth: {type: integer}
        reads: {$ref: '#/components/schemas/IoCounts'}
        writes: {$ref: '#/components/schemas/IoCounts'}
        others: {$ref: '#/components/schemas/IoCounts'}
        stages: {type: array, items: {type: integer, format: int64}, description: Sums of times at this node}
    IoCounts:
      type: object
      required: [bytes, nanos, buckets]
      properties:
        bytes: {type: integer, format: int64}
        nanos: {type: integer, format: int64, description: 'That they took at the owner, all together'}
        buckets: {type: array, items: {type: integer, format: int64}, description: Pairs of a bucket's number and how many are in it}
    CreatePool:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null']}
        placementGroups: {type: [integer, 'null'], description: 'A power of two; 64 if absent'}
        replicas: {type: [integer, 'null'], description: 3 if absent}
        inSyncMin: {type: [integer, 'null'], description: 'One less than replicas if absent, and 1 at least'}
        compression: {type: [string, 'null'], description: 'lz4 or none; none if absent'}
    PoolSettings:
      type: object
      additionalProperties: false
      properties:
        compression: {type: [string, 'null'], description: 'lz4 or none'}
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
        next: {type: [string, 'null'], description: Where to go on}
    ChunkDigest:
      type: object
      required: [chunk, digest]
      properties:
        chunk: {type: string}
        digest: {type: string, pattern: '^[0-9a-f]{16}$'}
        blocks: {type: [integer, 'null'], description: 'How many of its blocks of 4 KiB are stored, if that was asked for'}
    Volume:
      type: object
      required: [id, name, pool, bytes, chunkBytes, logicalBlockBytes, identity, health, owner, accessEpoch, mappings, chunks, primaries]
      properties:
        id: {type: integer, format: int64}
        name: {type: string}
        pool: {type: string}
        bytes: {type: integer, format: int64}
        chunkBytes: {type: integer}
        logicalBlockBytes: {type: integer, description: 512 or 4096}
        identity: {type: string, format: uuid, description: What hosts know it by}
        health: {$ref: '#/components/schemas/Health'}
        owner: {type: integer, description: The node that admits I/O}
        accessEpoch: {type: integer, format: int64}
        anyHostLun: {type: [integer, 'null'], description: LUN under which every host sees it}
        mappings: {type: array, items: {$ref: '#/components/schemas/Mapping'}}
        chunks: {type: integer, format: int64}
        primaries: {type: object, additionalProperties: {type: integer, format: int64}, description: 'By node: how many chunks have their primary there'}
        refused: {type: [integer, 'null'], format: int64, description: Late parts of commands that owners refused}
        reservations: {anyOf: [{$ref: '#/components/schemas/Reservations'}, {type: 'null'}]}
        labels: {type: [object, 'null'], additionalProperties: {type: string}}
        qos: {anyOf: [{$ref: '#/components/schemas/Qos'}, {type: 'null'}]}
        imported: {type: [integer, 'null'], format: int64, description: 'How far its import is, in bytes; no host uses it until that is over. Null if there is none'}
        encrypted: {type: [boolean, 'null'], description: What is stored of it is encrypted; absent if not}
        durability: {type: [string, 'null'], enum: [replicated, null], description: 'Writes are acknowledged before they are on stable storage; absent if not'}
        writeProtectedBy: {type: [string, 'null'], description: Initiator port of the host that keeps everybody from writing; absent if none does}
        usedBytes: {type: [integer, 'null'], format: int64, description: 'Of it, at most, what is not free; absent unless somebody summed it up'}
    Snapshot:
      type: object
      required: [volume, name, id, bytes, created, isProtected, clones]
      properties:
        volume: {type: string}
        name: {type: string}
        id: {type: string, format: uuid, description: 'Of these contents, also where they were imported'}
        bytes: {type: integer, format: int64, description: "The volume's size then"}
        created: {type: string, format: date-time}
        isProtected: {type: boolean, description: It can be deleted only after that is taken back}
        clones: {type: array, items: {type: string}, description: Volumes that rest on it}
        ownBytes: {type: [integer, 'null'], format: int64, description: 'What nobody else shows, at most; ashlar sums it up if it is asked to'}
    SpacePart:
      type: object
      required: [bytes]
      properties:
        bytes: {type: integer, format: int64}
        next: {type: [integer, 'null'], format: int64, description: From where to ask for more; null if that is all}
    Extent:
      type: object
      required: [offset, length, kind]
      properties:
        offset: {type: integer, format: int64, description: In bytes}
        length: {type: integer, format: int64, description: In bytes}
        kind: {type: string, enum: [data, zero], description: zero if it reads as zeros for certain}
    Extents:
      type: object
      required: [extents]
      properties:
        extents: {type: array, items: {$ref: '#/components/schemas/Extent'}}
        next: {type: [integer, 'null'], format: int64, description: From where to ask for more; null if that is all}
    BeginImport:
      type: object
      additionalProperties: false
      properties:
        stream: {type: [string, 'null'], format: uuid, description: Names its contents}
        bytes: {type: [integer, 'null'], format: int64, description: "The volume's size"}
        logicalBlockBytes: {type: [integer, 'null'], description: Of a volume that is made}
        pool: {type: [string, 'null'], description: Of a volume that is made; the default one if absent}
        base: {type: [string, 'null'], format: uuid, description: Id of the snapshot that the stream goes on from; absent if it is whole}
        snapshot: {type: [string, 'null'], description: Name of the one that it brings}
        resume: {type: [boolean, 'null'], description: Whether it goes on if it was begun}
        encrypted: {type: [boolean, 'null'], description: 'The volume must be an encrypted one; it is made so if it is made'}
    Import:
      type: object
      required: [volume, stream, isReady, position]
      properties:
        volume: {type: string}
        stream: {type: string, format: uuid}
        isReady: {type: boolean, description: Whether it takes data; until then the volume is compared with the base}
        position: {type: integer, format: int64, description: 'Up to where all is written, or compared; in bytes'}
    FinishImport:
      type: object
      additionalProperties: false
      properties:
        stream: {type: [string, 'null'], format: uuid}
        snapshot: {type: [string, 'null'], description: Name of a snapshot to take of the volume; absent for none}
        id: {type: [string, 'null'], format: uuid, description: Of the contents of that snapshot}
    CreateSnapshot:
      type: object
      additionalProperties: false
      properties:
        volumes: {type: [array, 'null'], items: {type: string}}
        name: {type: [string, 'null'], description: The same for all}
    Rewind:
      type: object
      additionalProperties: false
      properties:
        to: {type: [string, 'null'], description: 'A time by UTC, for example 2026-12-17T10:00:00Z'}
    Rewound:
      type: object
      required: [snapshot, created, kept]
      properties:
        snapshot: {type: string, description: What the volume shows again}
        created: {type: string, format: date-time}
        kept: {type: string, description: The snapshot that keeps what it showed until now}
    Schedule:
      type: object
      required: [name, volumes, everySeconds, atSeconds, keep, done, next]
      properties:
        name: {type: string, description: Begins the names of its snapshots}
        volumes: {type: array, items: {type: string}}
        everySeconds: {type: integer, format: int64}
        atSeconds: {type: integer, format: int64, description: 'How long after each full period, counted from midnight UTC'}
        keep: {type: integer, description: How many of its snapshots each volume keeps}
        done: {type: string, format: date-time, description: The newest point in time that is dealt with}
        next: {type: string, format: date-time, description: When the next snapshot is due}
        surplus: {type: [integer, 'null'], description: 'How many snapshots its volumes have beyond what it keeps; they are deleted when it takes its next one'}
    SetSchedule:
      type: object
      additionalProperties: false
      properties:
        volumes: {type: [array, 'null'], items: {type: string}}
        everySeconds: {type: [integer, 'null'], format: int64, description: 'Whole minutes, up to 366 days'}
        atSeconds: {type: [integer, 'null'], format: int64, description: 0 if absent}
        keep: {type: [integer, 'null']}
    ChangeSnapshot:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null'], description: It stays if absent}
        isProtected: {type: [boolean, 'null'], description: It stays if absent}
    RollBack:
      type: object
      additionalProperties: false
      properties:
        keep: {type: [string, 'null'], description: Name of the snapshot that keeps what the volume shows now; made of the time if absent}
    CloneVolume:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null']}
        anyHost: {type: [boolean, 'null'], description: Every host sees it}
        lun: {type: [integer, 'null'], description: 'With anyHost; the lowest free one if absent'}
    TrashedVolume:
      type: object
      required: [id, name, pool, bytes, labels, deleted, until]
      properties:
        id: {type: integer, format: int64}
        name: {type: string, description: Others may have it}
        pool: {type: string}
        bytes: {type: integer, format: int64}
        labels: {type: object, additionalProperties: {type: string}}
        deleted: {type: string, format: date-time}
        until: {type: string, format: date-time, description: 'When it is deleted for good, to ten minutes'}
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
        name: {type: [string, 'null'], description: Its former one if absent}
    CreateVolume:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null']}
        size: {type: [string, 'null'], description: Such as 1GiB; or give bytes}
        bytes: {type: [integer, 'null'], format: int64}
        pool: {type: [string, 'null'], description: default if absent}
        chunkBytes: {type: [integer, 'null'], description: 'A power of two, 64 KiB to 16 MiB'}
        logicalBlockBytes: {type: [integer, 'null'], enum: [512, 4096, null]}
        anyHost: {type: [boolean, 'null'], description: Every host sees it}
        lun: {type: [integer, 'null'], description: 'With anyHost; the lowest free one if absent'}
        encrypted: {type: [boolean, 'null'], description: 'Encrypt what is stored of it, and of its clones'}
        durability: {type: [string, 'null'], enum: [sync, replicated, null], description: 'When a write is acknowledged: on the stable storage of all replicas (the default), or when all have it in memory, and on stable storage after a flush'}
    ResizeVolume:
      type: object
      additionalProperties: false
      properties:
        size: {type: [string, 'null'], description: Such as 2GiB; or give bytes}
        bytes: {type: [integer, 'null'], format: int64}
        shrink: {type: [boolean, 'null'], description: It may be smaller than now}
        discardData: {type: [boolean, 'null'], description: 'With shrink: whatever lies beyond the new end; a dry run does not look for it either'}
    VolumeSettings:
      type: object
      additionalProperties: false
      properties:
        durability: {type: [string, 'null'], enum: [sync, replicated, null], description: 'sync: what is acknowledged is on stable storage; never back to replicated'}
    MoveVolume:
      type: object
      additionalProperties: false
      properties:
        node: {type: [integer, 'null'], description: Its new owner}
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
        legacyNode: {type: [integer, 'null'], description: By which node a session holds it by RESERVE}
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
        nodes: {type: array, items: {type: integer}, description: Those that answered}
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
        chap: {type: [string, 'null'], enum: [NONE, ONE_WAY, MUTUAL, null]}
        mappings: {type: array, items: {$ref: '#/components/schemas/Mapping'}}
        nqns: {type: [array, 'null'], items: {type: string}, description: 'Other names, by which it connects with NVMe'}
    CreateHost:
      type: object
      additionalProperties: false
      properties:
        name: {type: [string, 'null'], description: Its initiator name}
    HostChap:
      type: object
      additionalProperties: false
      properties:
        secret: {type: [string, 'null'], description: The host's}
        mutualSecret: {type: [string, 'null'], description: "The target's, if the host may ask for it"}
    Mapping:
      type: object
      required: [host, volume, lun]
      properties:
        host: {type: string}
        volume: {type: string}
        lun: {type: integer}
        group: {type: [string, 'null'], description: The host group that it comes from}
    MapVolume:
      type: object
      additionalProperties: false
      properties:
        lun: {type: [integer, 'null'], description: The lowest free one if absent}
    HostGroup:
      type: object
      required: [name, hosts, mappings]
      properties:
        name: {type: string}
        hosts: {type: array, items: {type: string}}
        mappings: {type: array, items: {$ref: '#/components/schemas/GroupMapping'}}
    GroupMapping:
      type: object
      required: [volume, lun]
      properties:
        volume: {type: string}
        lun: {type: integer}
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
    ReplaceNode:
      type: object
      additionalProperties: false
      properties:
        by: {type: [integer, 'null'], description: The node that takes its place}
    NodeSettings:
      type: object
      additionalProperties: false
      properties:
        weight: {type: [integer, 'null'], description: 0 for the capacity of its devices in GiB}
        failureDomain: {type: [string, 'null'], description: Empty for the one of its configuration}
