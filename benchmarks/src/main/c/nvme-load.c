/*
 * A load generator for one NVMe/TCP namespace, with one I/O queue and no digests. load.h has the command
 * line; TARGET is the subsystem's NQN, and VOLUME the NSID.
 */
#include "load.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define COMMON_HEADER 8
#define CAPSULE_HEADER 72
#define DATA_HEADER 24
#define INITIALIZE_BYTES 128
#define ADMIN_DEPTH 31
#define ADMIN_CAPSULE_BYTES 8192

enum { IC_REQUEST, IC_RESPONSE, CAPSULE = 4, RESPONSE, H2C_DATA, C2H_DATA, R2T = 9 };
enum { LAST_PDU = 0x04, SUCCESS = 0x08 };
enum { WRITE = 0x01, READ = 0x02, IDENTIFY = 0x06, FABRICS = 0x7f };
enum { PROPERTY_SET = 0x00, CONNECT = 0x01, PROPERTY_GET = 0x04 };
enum { CONFIGURATION = 0x14, CONTROLLER_STATUS = 0x1c };
enum { PATH_ERRORS = 3, COMMAND_INTERRUPTED = 0x21 };

/* A command in flight; its index in "commands" is its command id. */
struct command {
    uint8_t entry[64];
    int writes, is_open;
    uint8_t *data; /* what is written, or where an admin command's data goes */
    uint32_t bytes, received, result;
    uint64_t block;
};

static struct command commands[DEPTH_MAX];
static uint32_t namespace, logical_block, capsule_bytes_max = ADMIN_CAPSULE_BYTES, data_bytes_max;
static int admin_connection;

static void put_little(uint8_t *at, int bytes, uint64_t value) {
    for (int i = 0; i < bytes; i++) {
        at[i] = value >> 8 * i;
    }
}

static uint64_t get_little(const uint8_t *at, int bytes) {
    uint64_t value = 0;

    for (int i = 0; i < bytes; i++) {
        value |= (uint64_t) at[i] << 8 * i;
    }
    return value;
}

size_t pdu_bytes(const uint8_t *start, size_t received) {
    return received < COMMON_HEADER ? 0 : get_little(start + 4, 4);
}

static uint8_t *enqueue(int type, uint32_t header_bytes, const uint8_t *data, uint32_t bytes) {
    uint8_t *header = enqueue_pdu(header_bytes, data, bytes);

    header[0] = type;
    header[2] = header_bytes;
    header[3] = bytes > 0 ? header_bytes : 0;
    put_little(header + 4, 4, header_bytes + bytes);
    return header;
}

/* Sends a command, for the first time or again. Its data goes into the capsule if it fits. */
static void send_command(int id) {
    struct command *command = &commands[id];
    int is_in_capsule = command->writes && command->bytes <= capsule_bytes_max;
    uint8_t *entry = enqueue(CAPSULE, CAPSULE_HEADER, command->data, is_in_capsule ? command->bytes : 0) + COMMON_HEADER;

    memcpy(entry, command->entry, sizeof command->entry);
    entry[1] = 0x40; /* SGLs, not PRPs */
    put_little(entry + 2, 2, id);
    put_little(entry + 32, 4, command->bytes);
    entry[39] = is_in_capsule ? 0x01 : 0x5a;
    command->received = 0;
    command->is_open = 1;
}

static void answer_r2t(int id, const uint8_t *r2t) {
    const struct command *command = &commands[id];
    uint64_t at = get_little(r2t + 12, 4), end = at + get_little(r2t + 16, 4);

    if (!command->writes || end > command->bytes) {
        fail("an R2T asks for data that the command does not have");
    }
    while (at < end) {
        uint32_t bytes = end - at < data_bytes_max ? end - at : data_bytes_max;
        uint8_t *header = enqueue(H2C_DATA, DATA_HEADER, command->data + at, bytes);

        header[1] = at + bytes == end ? LAST_PDU : 0;
        memcpy(header + 8, r2t + 8, 4); /* command id and transfer tag */
        put_little(header + 12, 4, at);
        put_little(header + 16, 4, bytes);
        at += bytes;
    }
}

static void take_data(struct command *command, const uint8_t *header) {
    uint64_t offset = get_little(header + 12, 4), bytes = get_little(header + 16, 4);

    if (command->writes || offset != command->received || offset + bytes > command->bytes) {
        fail("unexpected data at offset %u of %u bytes", (unsigned) offset, command->bytes);
    }
    command->received += bytes;
    if (command->data != NULL) {
        memcpy(command->data + offset, header + header[3], bytes);
    } else {
        verify(command->block, offset, header + header[3], bytes);
    }
}

int await_request(void) {
    while (1) {
        const uint8_t *header = receive();
        int type = header[0], id = get_little(header + (type == RESPONSE ? 20 : 8), 2);
        int status = type == RESPONSE ? get_little(header + 22, 2) >> 1 & 0x7ff : 0;
        struct command *command;

        if ((type != RESPONSE && type != C2H_DATA && type != R2T) || id >= DEPTH_MAX || !commands[id].is_open) {
            fail("unexpected PDU, type %02xh, command %d", type, id);
        }
        command = &commands[id];
        if (type == R2T) {
            answer_r2t(id, header);
            continue;
        }
        if (type == C2H_DATA) {
            take_data(command, header);
            if ((header[1] & SUCCESS) == 0) {
                continue;
            }
        }
        if (status >> 8 == PATH_ERRORS || status == COMMAND_INTERRUPTED) {
            count_retry(status);
            send_command(id);
            continue;
        }
        if (status != 0) {
            fail("a command of opcode %02xh ended with status %03xh", command->entry[0], status);
        }
        if (!command->writes && command->received != command->bytes) {
            fail("%u bytes were read of %u", command->received, command->bytes);
        }
        command->result = type == RESPONSE ? get_little(header + 8, 4) : 0;
        command->is_open = 0;
        return id;
    }
}

/* Runs one command to its end, and returns the first word of its completion. */
static uint32_t execute(struct command command) {
    commands[0] = command;
    send_command(0);
    return commands[await_request()].result;
}

static void initialize_connection(const char *address, int port, uint32_t pdus) {
    static const uint8_t DEFAULTS[INITIALIZE_BYTES - COMMON_HEADER];
    uint8_t *header;

    open_connection(address, port, pdus);
    header = enqueue_pdu(COMMON_HEADER, DEFAULTS, sizeof DEFAULTS);
    header[0] = IC_REQUEST;
    header[2] = header[4] = INITIALIZE_BYTES;
    header = receive();
    data_bytes_max = get_little(header + 12, 4);
    if (header[0] != IC_RESPONSE || header[10] != 0 || data_bytes_max < BLOCK) {
        fail("no ICResp, or one that asks for alignment or tiny PDUs");
    }
}

/* Connects a queue without a keep-alive timeout, and returns the controller's id. */
static int connect_queue(const char *subsystem, int controller, int queue, int depth) {
    uint8_t data[1024] = "ashlar-benchmark"; /* the host identifier */
    struct command command = {.entry = {FABRICS, [4] = CONNECT}, .writes = 1, .data = data, .bytes = sizeof data};

    put_little(command.entry + 42, 2, queue);
    put_little(command.entry + 44, 2, depth); /* one entry of a queue stays empty, and its size is zero-based */
    put_little(data + 16, 2, controller);
    snprintf((char *) data + 256, 256, "%s", subsystem);
    snprintf((char *) data + 512, 256, "nqn.2026-11.io.ashlar:benchmarks");
    return execute(command) & 0xffff;
}

static void enable_controller(void) {
    struct command enable = {.entry = {FABRICS, [4] = PROPERTY_SET, [44] = CONFIGURATION}};
    struct command status = {.entry = {FABRICS, [4] = PROPERTY_GET, [44] = CONTROLLER_STATUS}};

    put_little(enable.entry + 48, 4, 1 | 6 << 16 | 4 << 20); /* with the sizes of queue entries */
    execute(enable);
    for (int tries = 0; (execute(status) & 1) == 0; tries++) {
        if (tries == 100) {
            fail("the controller does not become ready");
        }
        usleep(100000);
    }
}

static const uint8_t *identify(int structure, uint32_t id) {
    static uint8_t data[4096];
    struct command command = {.entry = {IDENTIFY, [40] = structure}, .data = data, .bytes = sizeof data};

    put_little(command.entry + 4, 4, id);
    execute(command);
    return data;
}

uint64_t open_volume(const char *address, int port, const char *target, int volume, uint32_t bytes, int depth) {
    const uint8_t *data;
    uint32_t io_capsule_bytes;
    uint64_t blocks;
    int controller, shift;

    namespace = volume;
    initialize_connection(address, port, 8);
    controller = connect_queue(target, 0xffff, 0, ADMIN_DEPTH);
    enable_controller();
    io_capsule_bytes = get_little(identify(1, 0) + 1792, 4) * 16 - 64;
    data = identify(0, namespace);
    shift = data[128 + 4 * (data[26] & 0xf) + 2];
    if (shift < 9 || shift > 12) {
        fail("namespace %u is not active, or has logical blocks of an unusual size", namespace);
    }
    logical_block = 1 << shift;
    blocks = get_little(data, 8) * logical_block / BLOCK;
    admin_connection = connection;
    initialize_connection(address, port, 8 + depth * (2 + bytes / BLOCK));
    connect_queue(target, controller, 1, depth);
    capsule_bytes_max = io_capsule_bytes;
    return blocks;
}

int may_begin(void) {
    return 1;
}

void begin_request(int tag, uint64_t block, uint8_t *data, uint32_t bytes) {
    struct command *command = &commands[tag];

    *command = (struct command) {.writes = data != NULL, .data = data, .bytes = bytes, .block = block};
    command->entry[0] = command->writes ? WRITE : READ;
    put_little(command->entry + 4, 4, namespace);
    put_little(command->entry + 40, 8, block * (BLOCK / logical_block));
    put_little(command->entry + 48, 2, bytes / logical_block - 1);
    send_command(tag);
}

void close_volume(void) {
    close(connection);
    close(admin_connection);
}

int main(int count, char **arguments) {
    return run_load(count, arguments);
}
