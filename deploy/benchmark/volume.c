// The model of a cloud volume behind volume.sh: a FUSE file system of one file, which backs a loop device.
// Each of QUEUE_DEPTH threads takes an operation, performs it on the image, and responds when the model says so.
// Both the file and the image use direct I/O, so the only page cache is that of the file system on the loop device.
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <linux/loop.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { PAGE = 4096, MAX_OPERATION_BYTES = 256 << 10, QUEUE_DEPTH = 64, CHECK_BYTES = 64 << 20 };

// How much unused capacity the volume saves up.
static const double BURST_SECONDS = 0.005;

static int fuse, image;
static const char *bypass;
static double latency_seconds, seconds_per_operation, seconds_per_byte;

static double now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

static double later(double a, double b) {
    return a > b ? a : b;
}

// Returns when an operation that arrives now completes. Reads and writes draw on the same two token buckets.
static double schedule(size_t bytes) {
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static double operations_paid, bytes_paid;
    if (access(bypass, F_OK) == 0) return 0;
    pthread_mutex_lock(&lock);
    double arrival = now();
    operations_paid = later(operations_paid, arrival - BURST_SECONDS) + seconds_per_operation;
    bytes_paid = later(bytes_paid, arrival - BURST_SECONDS) + bytes * seconds_per_byte;
    double due = later(arrival + latency_seconds, later(operations_paid, bytes_paid));
    pthread_mutex_unlock(&lock);
    return due;
}

static void respond(const struct fuse_in_header *request, int error, void *body, size_t bytes) {
    if (error) bytes = 0;
    struct fuse_out_header header = {.len = sizeof header + bytes, .error = -error, .unique = request->unique};
    if (writev(fuse, (struct iovec[]){{&header, sizeof header}, {body, bytes}}, 2) < 0 && errno != ENOENT) warn("respond");
}

static void transfer(const struct fuse_in_header *request, char *data) {
    // A write has its offset and size in the same places.
    const struct fuse_read_in *range = (const void *) (request + 1);
    int reads = request->opcode == FUSE_READ;
    double due = schedule(range->size);
    ssize_t done = reads ? pread(image, data, range->size, range->offset) : pwrite(image, data, range->size, range->offset);
    int error = done < 0 ? errno : 0;
    struct timespec until = {(time_t) due, (due - (time_t) due) * 1e9};
    while (now() < due) clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &until, NULL);
    struct fuse_write_out written = {.size = done};
    if (reads) respond(request, error, data, done);
    else respond(request, error, &written, sizeof written);
}

static void handle(const struct fuse_in_header *request, char *data) {
    switch (request->opcode) {
    case FUSE_INIT: {
        struct fuse_init_out out = {
            .major = FUSE_KERNEL_VERSION, .minor = FUSE_KERNEL_MINOR_VERSION,
            .flags = FUSE_ASYNC_DIO | FUSE_BIG_WRITES | FUSE_MAX_PAGES,
            .max_background = 1024, .congestion_threshold = 1024,
            .max_write = MAX_OPERATION_BYTES, .max_pages = 256};
        respond(request, 0, &out, sizeof out);
        break;
    }
    case FUSE_GETATTR: {
        struct fuse_attr_out out = {
            .attr_valid = 86400,
            .attr = {.ino = FUSE_ROOT_ID, .size = lseek(image, 0, SEEK_END), .mode = S_IFREG | 0600, .nlink = 1}};
        respond(request, 0, &out, sizeof out);
        break;
    }
    case FUSE_OPEN: {
        struct fuse_open_out out = {.open_flags = FOPEN_DIRECT_IO};
        respond(request, 0, &out, sizeof out);
        break;
    }
    case FUSE_READ:
    case FUSE_WRITE:
        transfer(request, data);
        break;
    case FUSE_FORGET:
    case FUSE_BATCH_FORGET:
        break;
    default:
        respond(request, ENOSYS, NULL, 0);
    }
}

static void *serve(void *unused) {
    // The headers end at a page boundary, so that the data of a write is aligned for direct I/O.
    size_t headers = sizeof(struct fuse_in_header) + sizeof(struct fuse_write_in);
    char *data = (char *) aligned_alloc(PAGE, PAGE + MAX_OPERATION_BYTES) + PAGE;
    for (;;) {
        if (read(fuse, data - headers, headers + MAX_OPERATION_BYTES) > 0) handle((void *) (data - headers), data);
        else if (errno == ENODEV) return unused;
        else if (errno != EINTR && errno != ENOENT) err(1, "/dev/fuse");
    }
}

static void run_threads(int count, void *(*body)(void *), void *argument) {
    pthread_t threads[QUEUE_DEPTH];
    for (int i = 0; i < count; i++) {
        if ((errno = pthread_create(&threads[i], NULL, body, argument))) err(1, "pthread_create");
    }
    for (int i = 0; i < count; i++) pthread_join(threads[i], NULL);
}

struct load {
    ssize_t bytes;
    double until;
    _Atomic long operations;
};

static void *read_and_write(void *argument) {
    struct load *load = argument;
    char *data = memset(aligned_alloc(PAGE, load->bytes), 0, load->bytes);
    while (now() < load->until) {
        long number = load->operations++;
        // The stride keeps the kernel from merging operations.
        off_t at = number * 37 * load->bytes % CHECK_BYTES;
        if ((number % 2 ? pread(image, data, load->bytes, at) : pwrite(image, data, load->bytes, at)) < 0) err(1, "check");
    }
    free(data);
    return NULL;
}

static double operations_per_second(int threads, ssize_t bytes) {
    double began = now();
    struct load load = {bytes, began + 1, 0};
    run_threads(threads, read_and_write, &load);
    return load.operations / (now() - began);
}

static int open_or_exit(const char *path, int flags) {
    int file = open(path, O_RDWR | flags);
    if (file < 0) err(1, "%s", path);
    return file;
}

static double inverse(const char *limit) {
    return atof(limit) > 0 ? 1 / atof(limit) : 0;
}

int main(int count, char **words) {
    if (count == 8 && !strcmp(words[1], "serve")) {
        image = open_or_exit(words[2], O_DIRECT);
        fuse = open_or_exit("/dev/fuse", 0);
        bypass = words[4];
        latency_seconds = atof(words[5]) / 1e6;
        seconds_per_operation = inverse(words[6]);
        seconds_per_byte = inverse(words[7]) / 1e6;
        char options[128];
        snprintf(options, sizeof options, "fd=%d,rootmode=100000,user_id=0,group_id=0,allow_other,max_read=%d", fuse,
                 MAX_OPERATION_BYTES);
        if (mount("volume", words[3], "fuse", MS_NOSUID | MS_NODEV, options)) err(1, "mount");
        prctl(PR_SET_TIMERSLACK, 1);
        // Outlives an interrupt from the terminal, because unmounting writes to the volume. Ends when it is unmounted.
        if (daemon(0, 0)) err(1, "daemon");
        // The scheduler may group processes by session, and a new group does not inherit the priority.
        int group = open("/proc/self/autogroup", O_WRONLY);
        if (group >= 0) dprintf(group, "%d", nice(0));
        run_threads(QUEUE_DEPTH, serve, NULL);
    } else if (count == 3 && !strcmp(words[1], "check")) {
        image = open_or_exit(words[2], O_DIRECT);
        double megabytes = operations_per_second(16, MAX_OPERATION_BYTES) * MAX_OPERATION_BYTES / 1e6;
        double operations = operations_per_second(32, PAGE);
        printf("%.0f %.0f %.0f\n", 1e6 / operations_per_second(1, PAGE), operations, megabytes);
    } else if (count == 3 && !strcmp(words[1], "remove")) {
        if (ioctl(open_or_exit("/dev/loop-control", 0), LOOP_CTL_REMOVE, atoi(words[2])) < 0) err(1, "loop%s", words[2]);
    } else {
        errx(2, "usage: serve IMAGE MOUNT BYPASS MICROSECONDS IOPS MB_PER_SECOND | check FILE | remove LOOP_NUMBER");
    }
}
