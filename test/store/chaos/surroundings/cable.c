/*
 * A cable between two new TAP devices, with a delay, a bandwidth and packet loss. It delays packets
 * and not bytes, so TCP sees the round trip and has its slow start. Not every kernel has netem.
 *
 * Usage: cable DEVICE DEVICE DELAY_MS MEGABITS_PER_SECOND LOSS_SHARE
 *
 * The figures apply to each direction. The program returns when the devices exist, and continues in
 * the background. Packets of up to 64 KiB pass unsplit, which keeps the cable's CPU time small.
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <math.h>
#include <net/if.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/queue.h>
#include <time.h>
#include <unistd.h>

/* A router's buffer. Packets that would wait longer for the bandwidth are dropped. */
#define BUFFER_SECONDS 0.1
#define PACKET_BYTES_MAX (128 * 1024)

struct packet {
  STAILQ_ENTRY(packet) next;
  double arrives_at;
  size_t length;
  char bytes[];
};

struct direction {
  int source, target;
  double busy_until;
  STAILQ_HEAD(, packet) in_flight;
};

static double delay_seconds, bytes_per_second, loss_share;

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static int create_device(const char *name) {
  struct ifreq request = {.ifr_flags = IFF_TAP | IFF_NO_PI | IFF_VNET_HDR};
  snprintf(request.ifr_name, IFNAMSIZ, "%s", name);
  int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (device < 0 || ioctl(device, TUNSETIFF, &request) < 0) err(1, "create %s", name);
  if (ioctl(device, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4) < 0) err(1, "set offloads of %s", name);
  return device;
}

static void receive(struct direction *direction) {
  static char bytes[PACKET_BYTES_MAX];
  ssize_t length;
  while ((length = read(direction->source, bytes, sizeof bytes)) > 0) {
    double received_at = now();
    double starts_at = fmax(direction->busy_until, received_at);
    if (starts_at - received_at > BUFFER_SECONDS || drand48() < loss_share) continue;
    direction->busy_until = starts_at + length / bytes_per_second;
    struct packet *packet = malloc(sizeof *packet + length);
    if (!packet) err(1, "allocate a packet");
    packet->arrives_at = direction->busy_until + delay_seconds;
    packet->length = length;
    memcpy(packet->bytes, bytes, length);
    STAILQ_INSERT_TAIL(&direction->in_flight, packet, next);
  }
  if (errno != EAGAIN) err(1, "read a packet");
}

/* Returns the arrival time of the next packet. */
static double deliver(struct direction *direction) {
  struct packet *packet;
  while ((packet = STAILQ_FIRST(&direction->in_flight)) && packet->arrives_at <= now()) {
    /* A device that is not up yet refuses packets with EIO. */
    if (write(direction->target, packet->bytes, packet->length) < 0 && errno != EIO) err(1, "write a packet");
    STAILQ_REMOVE_HEAD(&direction->in_flight, next);
    free(packet);
  }
  return packet ? packet->arrives_at : INFINITY;
}

int main(int count, char **words) {
  if (count != 6) errx(2, "expected DEVICE DEVICE DELAY_MS MEGABITS_PER_SECOND LOSS_SHARE");
  int a = create_device(words[1]), b = create_device(words[2]);
  delay_seconds = atof(words[3]) / 1000;
  bytes_per_second = atof(words[4]) * 1e6 / 8;
  loss_share = atof(words[5]);
  struct direction there = {a, b, 0, STAILQ_HEAD_INITIALIZER(there.in_flight)};
  struct direction back = {b, a, 0, STAILQ_HEAD_INITIALIZER(back.in_flight)};
  if (daemon(0, 0) < 0) err(1, "continue in the background");
  struct pollfd devices[] = {{a, POLLIN, 0}, {b, POLLIN, 0}};
  for (;;) {
    if (devices[0].revents) receive(&there);
    if (devices[1].revents) receive(&back);
    double seconds = fmin(deliver(&there), deliver(&back)) - now();
    struct timespec wait = {0, fmin(fmax(seconds, 0), 0.9) * 1e9};
    ppoll(devices, 2, &wait, NULL);
  }
}
