/**
 * Sends and receives SCTP packets for the pods of the tests. Many kernels have no SCTP sockets, but
 * their filter knows SCTP. So this program uses raw sockets, which Node.js does not have.
 *
 * Each line of the input sends one packet: SOURCE SOURCE-PORT DESTINATION PORT. Each received packet
 * is a line of the output, as in pod-program.mjs. The program ends with its input.
 */
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/** SCTP's common header (RFC 9260 §3.1) and room for a chunk. The filter reads only the ports. */
#define PACKET_BYTES 32
/** Room for the packets of all connections that a test tries at once. */
#define RECEIVE_BYTES (16 * 1024 * 1024)

static int checked(int result, const char *action) {
  if (result >= 0) return result;
  perror(action);
  exit(1);
}

static struct addrinfo *address_of(const char *text) {
  struct addrinfo *found, hints = {.ai_flags = AI_NUMERICHOST};
  if (getaddrinfo(text, NULL, &hints, &found) == 0) return found;
  fprintf(stderr, "\"%s\" is no IP address\n", text);
  exit(1);
}

/** Sends the packet of the next line. Returns 0 at the end of the input. */
static int send_packet(void) {
  char line[256], source[64], destination[64];
  unsigned from, port;
  if (!fgets(line, sizeof line, stdin)) return 0;
  if (sscanf(line, "%63s %u %63s %u", source, &from, destination, &port) != 4) {
    fprintf(stderr, "expected SOURCE SOURCE-PORT DESTINATION PORT, got %s", line);
    exit(1);
  }
  struct addrinfo *own = address_of(source), *other = address_of(destination);
  unsigned char packet[PACKET_BYTES] = {from >> 8, from, port >> 8, port};
  int sender = checked(socket(own->ai_family, SOCK_RAW, IPPROTO_SCTP), "socket");
  checked(bind(sender, own->ai_addr, own->ai_addrlen), "bind");
  checked(sendto(sender, packet, sizeof packet, 0, other->ai_addr, other->ai_addrlen), "sendto");
  close(sender);
  freeaddrinfo(own);
  freeaddrinfo(other);
  return 1;
}

static void receive_packet(int receiver) {
  unsigned char bytes[2048];
  char host[NI_MAXHOST];
  struct sockaddr_storage from;
  socklen_t length = sizeof from;
  checked(recvfrom(receiver, bytes, sizeof bytes, 0, (struct sockaddr *)&from, &length), "recvfrom");
  getnameinfo((struct sockaddr *)&from, length, host, sizeof host, NULL, 0, NI_NUMERICHOST);
  // Only packets of IPv4 come with their IP header.
  unsigned char *packet = from.ss_family == AF_INET ? bytes + 4 * (bytes[0] & 0x0f) : bytes;
  printf("{\"heard\":%u,\"from\":\"%s\",\"text\":\"\"}\n", packet[0] << 8 | packet[1], host);
}

static int open_receiver(int family) {
  int bytes = RECEIVE_BYTES, receiver = checked(socket(family, SOCK_RAW, IPPROTO_SCTP), "socket");
  checked(setsockopt(receiver, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof bytes), "setsockopt");
  return receiver;
}

int main(void) {
  setvbuf(stdin, NULL, _IONBF, 0); // poll() would not see lines that wait in a buffer.
  setvbuf(stdout, NULL, _IOLBF, 0);
  struct pollfd inputs[] = {
      {STDIN_FILENO, POLLIN, 0},
      {open_receiver(AF_INET), POLLIN, 0},
      {open_receiver(AF_INET6), POLLIN, 0},
  };
  puts("{\"ready\":true}");
  for (;;) {
    checked(poll(inputs, 3, -1), "poll");
    if (inputs[0].revents && !send_packet()) return 0;
    for (int i = 1; i < 3; i++) {
      if (inputs[i].revents) receive_packet(inputs[i].fd);
    }
  }
}
