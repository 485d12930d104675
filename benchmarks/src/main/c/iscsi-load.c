/*
 * A load generator for one iSCSI LUN, written from RFC 7143 and SBC-3. load.h has the command line.
 *
 *   iscsi-load ADDRESS PORT TARGET wait SESSIONS SECONDS
 *
 * opens so many sessions, prints "ready", and has them do nothing but answer pings.
 */
#define _GNU_SOURCE
#include "load.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#define HEADER 48
#define NO_TAG 0xffffffffu

enum { NOP_OUT = 0x00, COMMAND = 0x01, LOGIN = 0x03, DATA_OUT = 0x05, LOGOUT = 0x06 };
enum { NOP_IN = 0x20, RESPONSE = 0x21, LOGIN_RESPONSE = 0x23, DATA_IN = 0x25, LOGOUT_RESPONSE = 0x26, R2T = 0x31 };
enum { GOOD = 0x00, CHECK_CONDITION = 0x02, BUSY = 0x08, TASK_SET_FULL = 0x28, UNIT_ATTENTION = 0x06 };

/* A command in flight; its place in "tasks" is its task tag. */
struct task {
    uint8_t cdb[16];
    int writes;
    uint8_t *data; /* what is written, or where small answers go */
    uint32_t bytes;
    uint32_t received;
    int is_open;
};

static const char OFFERS[] =
    "HeaderDigest=None\0DataDigest=None\0InitialR2T=No\0ImmediateData=Yes\0"
    "MaxRecvDataSegmentLength=262144\0MaxBurstLength=262144\0FirstBurstLength=262144\0"
    "MaxConnections=1\0MaxOutstandingR2T=1\0DataPDUInOrder=Yes\0DataSequenceInOrder=Yes\0"
    "DefaultTime2Wait=2\0DefaultTime2Retain=0\0ErrorRecoveryLevel=0\0";

static uint64_t lun;
static uint32_t logical_block = 512;

static struct task tasks[DEPTH_MAX];

static uint32_t command_number, command_number_max, expected_status;

/* What the target accepts; the defaults are those of RFC 7143, section 13. */
static uint32_t segment_max = 8192, first_burst = 65536;
static int immediate_data = 1, initial_r2t = 1;

/* ---- sending ---- */

/* The next PDU, empty but for its opcode and data. The data is padded to whole words. */
static uint8_t *enqueue(int opcode, const uint8_t *data, uint32_t bytes) {
    uint8_t *header = enqueue_pdu(HEADER, data, (bytes + 3) & ~3u);

    header[0] = opcode;
    put32(header + 4, bytes); /* no additional header segments, and 24 bits are enough */
    put32(header + 28, expected_status);
    return header;
}

/* Data-Out PDUs of one sequence. */
static void send_data(int tag, uint32_t transfer_tag, uint32_t from, uint32_t to) {
    for (uint32_t number = 0, at = from; at < to; number++) {
        uint32_t bytes = to - at < segment_max ? to - at : segment_max;
        uint8_t *header = enqueue(DATA_OUT, tasks[tag].data + at, bytes);

        header[1] = at + bytes == to ? 0x80 : 0;
        put64(header + 8, lun);
        put32(header + 16, tag);
        put32(header + 20, transfer_tag);
        put32(header + 36, number);
        put32(header + 40, at);
        at += bytes;
    }
}

static uint32_t least(uint32_t a, uint32_t b) {
    return a < b ? a : b;
}

/* Sends the command of a task, for the first time or again. */
static void send_command(int tag) {
    struct task *task = &tasks[tag];
    uint32_t burst = task->writes ? least(task->bytes, first_burst) : 0;
    uint32_t immediate = immediate_data ? least(burst, segment_max) : 0;
    uint32_t unsolicited = initial_r2t ? immediate : burst;
    uint8_t *header = enqueue(COMMAND, task->data, immediate);

    header[1] = (unsolicited > immediate ? 0 : 0x80) | (task->writes ? 0x20 : task->bytes > 0 ? 0x40 : 0) | 1;
    put64(header + 8, lun);
    put32(header + 16, tag);
    put32(header + 20, task->bytes);
    put32(header + 24, command_number++);
    memcpy(header + 32, task->cdb, 16);
    task->received = 0;
    send_data(tag, NO_TAG, immediate, unsolicited);
}

/* ---- receiving ---- */

size_t pdu_bytes(const uint8_t *start, size_t received) {
    return received < HEADER ? 0 : HEADER + start[4] * 4 + (((get32(start + 4) & 0xffffff) + 3) & ~3u);
}

static void take_numbers(const uint8_t *header) {
    uint32_t max = get32(header + 32);

    if ((int32_t) (max - command_number_max) > 0) {
        command_number_max = max;
    }
}

static void take_status_number(const uint8_t *header) {
    expected_status = get32(header + 24) + 1;
}

/* Data that was read: kept for small answers, else only its blocks' numbers are looked at. */
static void take_data(int tag, const uint8_t *header, uint64_t first_block) {
    struct task *task = &tasks[tag];
    uint32_t bytes = get32(header + 4) & 0xffffff, offset = get32(header + 40);
    const uint8_t *data = header + HEADER;

    if (offset != task->received || offset + bytes > task->bytes) {
        fail("data for %u to %u where %u of %u was expected", offset, offset + bytes, task->received, task->bytes);
    }
    task->received += bytes;
    if (task->data != NULL) {
        memcpy(task->data + offset, data, bytes);
        return;
    }
    verify(first_block, offset, data, bytes);
}

/* Whether a command is to be sent again: the host is told something, or asked to be patient. */
static int is_to_repeat(int status, const uint8_t *header) {
    uint32_t bytes = get32(header + 4) & 0xffffff;
    int key = bytes >= 5 ? header[HEADER + 2 + ((header[HEADER + 2] & 0x7f) >= 0x72 ? 1 : 2)] & 0xf : -1;

    if (status == GOOD) {
        return 0;
    }
    if (status != BUSY && status != TASK_SET_FULL && !(status == CHECK_CONDITION && key == UNIT_ATTENTION)) {
        fail("a command of opcode %02xh ended with status %02xh, sense key %d", tasks[get32(header + 16)].cdb[0], status, key);
    }
    count_retry(status);
    return 1;
}

static void answer_ping(const uint8_t *header) {
    uint8_t *answer;

    if (get32(header + 20) == NO_TAG) {
        return; /* it only tells numbers */
    }
    answer = enqueue(NOP_OUT | 0x40, NULL, 0);
    answer[1] = 0x80;
    memcpy(answer + 8, header + 8, 8);
    put32(answer + 16, NO_TAG);
    memcpy(answer + 20, header + 20, 4);
    put32(answer + 24, command_number);
}

int await_request(void) {
    while (1) {
        uint8_t *header = receive();
        uint32_t tag = get32(header + 16);
        int opcode = header[0] & 0x3f, has_status;

        take_numbers(header);
        if (opcode == NOP_IN) {
            answer_ping(header);
            continue;
        }
        if ((opcode != RESPONSE && opcode != DATA_IN && opcode != R2T) || tag >= DEPTH_MAX || !tasks[tag].is_open) {
            fail("unexpected PDU, opcode %02xh, task %u", opcode, tag);
        }
        if (opcode == R2T) {
            uint32_t from = get32(header + 40), bytes = get32(header + 44);

            if (!tasks[tag].writes || from > tasks[tag].bytes || bytes > tasks[tag].bytes - from) {
                fail("it asks for data that there is not");
            }
            send_data(tag, get32(header + 20), from, from + bytes);
            continue;
        }
        if (opcode == DATA_IN) {
            take_data(tag, header, get64(tasks[tag].cdb + 2) * logical_block / BLOCK);
        }
        has_status = opcode == RESPONSE || (header[1] & 1) != 0;
        if (has_status) {
            take_status_number(header);
            if (opcode == RESPONSE && header[2] != 0) {
                fail("iSCSI response %02xh", header[2]);
            }
            if (is_to_repeat(header[3], header)) {
                send_command(tag);
                continue;
            }
            if (!tasks[tag].writes && tasks[tag].data == NULL && tasks[tag].received != tasks[tag].bytes) {
                fail("%u bytes were read of %u", tasks[tag].received, tasks[tag].bytes);
            }
            tasks[tag].is_open = 0;
            return tag;
        }
    }
}

static void begin(int tag) {
    tasks[tag].is_open = 1;
    send_command(tag);
}

/* ---- login ---- */

/* One stage of the login; what the target answers to our offers is taken over. */
static void login_stage(int stage, int next, const char *keys, size_t bytes) {
    static uint8_t text[1024];
    uint8_t *header, *answer;

    memset(text, 0, sizeof text);
    memcpy(text, keys, bytes);
    header = enqueue(LOGIN | 0x40, text, bytes);
    header[1] = 0x80 | stage << 2 | next;
    memcpy(header + 8, "\x80" "ben\0", 5); /* the session's identifier, of the random kind */
    put32(header + 10, getpid());
    put32(header + 24, command_number);
    answer = receive();
    if ((answer[0] & 0x3f) != LOGIN_RESPONSE) {
        fail("no answer to the login, but opcode %02xh", answer[0]);
    }
    if (get32(answer + 36) >> 16 != 0) {
        fail("the login is refused, status %04xh", get32(answer + 36) >> 16);
    }
    if ((answer[1] & 0x83) != (0x80 | next)) {
        fail("the login does not go on to stage %d", next);
    }
    take_status_number(answer);
    command_number_max = get32(answer + 32);
    for (char *key = (char *) answer + HEADER, *end = key + (get32(answer + 4) & 0xffffff); key < end; key += strnlen(key, end - key) + 1) {
        uint32_t value;

        if (sscanf(key, "MaxRecvDataSegmentLength=%u", &value) == 1) {
            segment_max = value;
        } else if (sscanf(key, "FirstBurstLength=%u", &value) == 1) {
            first_burst = value;
        } else if (strncmp(key, "ImmediateData=", 14) == 0) {
            immediate_data = key[14] == 'Y';
        } else if (strncmp(key, "InitialR2T=", 11) == 0) {
            initial_r2t = key[11] == 'Y';
        }
    }
    if (segment_max < 512) {
        fail("MaxRecvDataSegmentLength=%u", segment_max);
    }
}

static void login(const char *address, int port, const char *target, uint32_t pdus) {
    char keys[512];
    int bytes;

    open_connection(address, port, pdus);
    bytes = snprintf(keys, sizeof keys, "SessionType=Normal%cAuthMethod=None%cTargetName=%s%cInitiatorName=iqn.2026-11.io.ashlar:benchmarks%c",
        0, 0, target, 0, 0);
    if (bytes >= (int) sizeof keys) {
        fail("the target's name is too long");
    }
    login_stage(0, 1, keys, bytes);
    login_stage(1, 3, OFFERS, sizeof OFFERS - 1);
}

void close_volume(void) {
    uint8_t *header = enqueue(LOGOUT | 0x40, NULL, 0);

    header[1] = 0x80;
    put32(header + 24, command_number);
    while ((receive()[0] & 0x3f) != LOGOUT_RESPONSE) {
    }
    close(connection);
}

/* READ CAPACITY(16), sent again until the target has said all that it had to tell. */
static uint64_t read_capacity(void) {
    uint8_t answer[32] = {0};

    tasks[0] = (struct task) {.cdb = {0x9e, 0x10}, .data = answer, .bytes = sizeof answer};
    tasks[0].cdb[13] = sizeof answer;
    begin(0);
    await_request();
    logical_block = get32(answer + 8);
    if (logical_block < 512 || logical_block > BLOCK) {
        fail("logical blocks of %u bytes", logical_block);
    }
    return (get64(answer) + 1) * logical_block / BLOCK;
}

/* ---- load ---- */

uint64_t open_volume(const char *address, int port, const char *target, int volume, uint32_t bytes, int depth) {
    if (volume > 255) {
        fail("the LUN must be 0 to 255, not %d", volume);
    }
    lun = (uint64_t) volume << 48;
    login(address, port, target, 64 + depth * (2 + bytes / 512));
    return read_capacity();
}

int may_begin(void) {
    return (int32_t) (command_number_max - command_number) >= 0;
}

void begin_request(int tag, uint64_t block, uint8_t *data, uint32_t bytes) {
    struct task *task = &tasks[tag];

    *task = (struct task) {.writes = data != NULL, .data = data, .bytes = bytes};
    task->cdb[0] = task->writes ? 0x8a : 0x88; /* WRITE(16), READ(16) */
    put64(task->cdb + 2, block * (BLOCK / logical_block));
    put32(task->cdb + 10, bytes / logical_block);
    begin(tag);
}

/* ---- sessions that do nothing ---- */

static void wait_in_session(uint64_t end) {
    while (now() < end) {
        struct pollfd wait = {.fd = connection, .events = POLLIN};

        if (poll(&wait, 1, (end - now()) / 1000000 + 1) > 0) {
            uint8_t *header = receive();

            take_numbers(header);
            if ((header[0] & 0x3f) != NOP_IN) {
                fail("unexpected PDU, opcode %02xh", header[0] & 0x3f);
            }
            answer_ping(header);
            flush();
        }
    }
}

/* A process for each, one after the other, so that a login is not late because of the others. */
static int wait_in_sessions(char **arguments) {
    int port = number(arguments[2], 1, 65535, "PORT"), sessions = number(arguments[5], 1, 4096, "SESSIONS");
    uint64_t end = now() + number(arguments[6], 1, 86400, "SECONDS") * 1000000000ull;
    int ready[2], status = 0;
    char byte = 0;

    if (pipe(ready) != 0) {
        fail("no pipe: %s", strerror(errno));
    }
    for (int i = 0; i < sessions; i++) {
        pid_t child = fork();

        if (child < 0) {
            fail("no process for session %d: %s", i + 1, strerror(errno));
        }
        if (child == 0) {
            prctl(PR_SET_PDEATHSIG, SIGKILL);
            login(arguments[1], port, arguments[3], 64);
            if (write(ready[1], &byte, 1) != 1) {
                return 1;
            }
            wait_in_session(end);
            close_volume();
            return 0;
        }
        if (read(ready[0], &byte, 1) != 1) {
            fail("session %d did not begin", i + 1);
        }
    }
    printf("ready\n");
    fflush(stdout);
    for (int i = 0, one; i < sessions; i++) {
        status |= wait(&one) < 0 || one != 0;
    }
    return status;
}

int main(int count, char **arguments) {
    if (count == 7 && strcmp(arguments[4], "wait") == 0) {
        peer = arguments[1];
        return wait_in_sessions(arguments);
    }
    return run_load(count, arguments);
}
