/* A load generator for floor-server.c, which describes the protocol. load.h has the command line. */
#include "load.h"

#include <unistd.h>

/* Tags in the order in which their writes were sent, and will be acknowledged. */
static int tags[DEPTH_MAX];
static unsigned sent, acknowledged;

/* The server has no offsets, so any size will do. */
uint64_t open_volume(const char *address, int port, const char *target, int volume, uint32_t bytes, int depth) {
    (void) target;
    (void) volume;
    open_connection(address, port, 1 + depth);
    put32(enqueue_pdu(4, NULL, 0), bytes);
    return REQUEST_MAX / BLOCK;
}

int may_begin(void) {
    return 1;
}

void begin_request(int tag, uint64_t block, uint8_t *data, uint32_t bytes) {
    (void) block;
    if (data == NULL) {
        fail("the floor only writes");
    }
    tags[sent++ % DEPTH_MAX] = tag;
    enqueue_pdu(0, data, bytes);
}

size_t pdu_bytes(const uint8_t *start, size_t received) {
    (void) start;
    (void) received;
    return 1;
}

int await_request(void) {
    receive();
    return tags[acknowledged++ % DEPTH_MAX];
}

void close_volume(void) {
    close(connection);
}

int main(int count, char **arguments) {
    return run_load(count, arguments);
}
