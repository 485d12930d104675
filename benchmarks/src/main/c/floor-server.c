/*
 * One replica of the floor: the least work that makes a write durable on several servers. It has no index,
 * no checksums and no recovery.
 *
 *   floor-server FILE PORT ADDRESS [BACKUP_ADDRESS...]
 *
 * FILE must exist, fully written, and is used as a ring. A client sends the size of its writes (4 bytes,
 * big-endian), and then only their data. The server forwards all complete writes that have arrived to its
 * backups, stores them with one direct write and one fdatasync, waits for the backups, and answers each
 * with one byte. It serves one client at a time, and prints "ready" when it listens.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define BLOCK 4096
#define HUGE_PAGE (2 << 20)
#define BATCH_MAX (4 << 20)
#define BACKUPS_MAX 4

static _Alignas(HUGE_PAGE) uint8_t batch[BATCH_MAX];
static uint8_t acknowledgements[BATCH_MAX / BLOCK];
static int ring;
static off_t ring_bytes, ring_position;

static struct sockaddr_in endpoint(const char *address, const char *port) {
    struct sockaddr_in result = {.sin_family = AF_INET, .sin_port = htons(atoi(port))};

    if (inet_pton(AF_INET, address, &result.sin_addr) != 1) {
        errx(2, "%s is not an IPv4 address", address);
    }
    return result;
}

/* Accepted sockets inherit the options. */
static int new_socket(void) {
    int result = socket(AF_INET, SOCK_STREAM, 0), on = 1;

    setsockopt(result, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    setsockopt(result, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    return result;
}

static void send_all(int to, const void *data, size_t bytes) {
    if (send(to, data, bytes, MSG_NOSIGNAL) != (ssize_t) bytes) {
        err(1, "send");
    }
}

static void receive_all(int from, void *data, size_t bytes) {
    if (bytes > 0 && recv(from, data, bytes, MSG_WAITALL) != (ssize_t) bytes) {
        errx(1, "a connection ended within a message");
    }
}

/* Receives at least one write, and returns how many; 0 when the client has left. */
static size_t receive_batch(int client, size_t write_bytes) {
    ssize_t got = recv(client, batch, BATCH_MAX / write_bytes * write_bytes, 0);
    size_t writes = got <= 0 ? 0 : (got + write_bytes - 1) / write_bytes;

    if (writes > 0) {
        receive_all(client, batch + got, writes * write_bytes - got);
    }
    return writes;
}

static void store_batch(ssize_t bytes) {
    if (ring_bytes - ring_position < bytes) {
        ring_position = 0;
    }
    if (pwrite(ring, batch, bytes, ring_position) != bytes || fdatasync(ring) != 0) {
        err(1, "write");
    }
    ring_position += bytes;
}

static void serve(int client, const char *port, char **addresses, int backup_count) {
    int backups[BACKUPS_MAX];
    uint32_t greeting;
    size_t write_bytes, writes;

    receive_all(client, &greeting, sizeof greeting);
    write_bytes = ntohl(greeting);
    if (write_bytes == 0 || write_bytes % BLOCK != 0 || write_bytes > BATCH_MAX) {
        errx(1, "writes of %zu bytes are not supported", write_bytes);
    }
    for (int i = 0; i < backup_count; i++) {
        struct sockaddr_in backup = endpoint(addresses[i], port);

        backups[i] = new_socket();
        if (connect(backups[i], (struct sockaddr *) &backup, sizeof backup) != 0) {
            err(1, "connect to %s", addresses[i]);
        }
        send_all(backups[i], &greeting, sizeof greeting);
    }
    while ((writes = receive_batch(client, write_bytes)) > 0) {
        for (int i = 0; i < backup_count; i++) {
            send_all(backups[i], batch, writes * write_bytes);
        }
        store_batch(writes * write_bytes);
        for (int i = 0; i < backup_count; i++) {
            receive_all(backups[i], acknowledgements, writes);
        }
        send_all(client, acknowledgements, writes);
    }
    for (int i = 0; i < backup_count; i++) {
        close(backups[i]);
    }
}

int main(int count, char **arguments) {
    struct sockaddr_in own;
    int listener = new_socket();

    if (count < 4 || count > 4 + BACKUPS_MAX) {
        errx(2, "usage: floor-server FILE PORT ADDRESS [BACKUP_ADDRESS...]");
    }
    ring = open(arguments[1], O_WRONLY | O_DIRECT);
    if (ring < 0) {
        err(1, "open %s for direct I/O", arguments[1]);
    }
    ring_bytes = lseek(ring, 0, SEEK_END);
    own = endpoint(arguments[3], arguments[2]);
    if (bind(listener, (struct sockaddr *) &own, sizeof own) != 0 || listen(listener, 1) != 0) {
        err(1, "listen at %s", arguments[3]);
    }
    /* The kernel splits a direct write from scattered small pages into many requests. */
    madvise(batch, BATCH_MAX, MADV_HUGEPAGE);
    puts("ready");
    fflush(stdout);
    while (1) {
        int client = accept(listener, NULL, NULL);

        if (client < 0) {
            err(1, "accept");
        }
        serve(client, arguments[2], arguments + 4, count - 4);
        close(client);
    }
}
