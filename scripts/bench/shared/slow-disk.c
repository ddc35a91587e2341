/*
 * Covers a disk image with a FUSE file whose reads and syncs are delayed. A loop device on that file
 * is slow for every program. LD_PRELOAD would miss etcd, because Go calls the kernel directly.
 *
 * Usage: slow-disk IMAGE READ_MS SYNC_MS
 *
 * A sync only waits, so the data does not survive a loss of power.
 */
#define FUSE_USE_VERSION 31
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse.h>
#include <stdlib.h>
#include <unistd.h>

static int image;
static useconds_t read_micros, sync_micros;

static int result_of(ssize_t result) { return result < 0 ? -errno : result; }

static int on_stat(const char *path, struct stat *status, struct fuse_file_info *file) {
  return result_of(fstat(image, status));
}

static int on_open(const char *path, struct fuse_file_info *file) {
  file->direct_io = 1;
  return 0;
}

static int on_read(const char *path, char *bytes, size_t length, off_t at, struct fuse_file_info *file) {
  if (read_micros > 0) usleep(read_micros);
  return result_of(pread(image, bytes, length, at));
}

static int on_write(const char *path, const char *bytes, size_t length, off_t at, struct fuse_file_info *file) {
  return result_of(pwrite(image, bytes, length, at));
}

static int on_sync(const char *path, int is_data_only, struct fuse_file_info *file) {
  if (sync_micros > 0) usleep(sync_micros);
  return 0;
}

int main(int count, char **words) {
  if (count != 4) errx(2, "expected IMAGE READ_MS SYNC_MS");
  image = open(words[1], O_RDWR);
  if (image < 0) err(1, "open %s", words[1]);
  read_micros = atof(words[2]) * 1000;
  sync_micros = atof(words[3]) * 1000;
  struct fuse_operations operations = {
      .getattr = on_stat, .open = on_open, .read = on_read, .write = on_write, .fsync = on_sync};
  char *options[] = {words[0], "-o", "max_threads=64", words[1]};
  return fuse_main(4, options, &operations, NULL);
}
