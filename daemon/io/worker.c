#include "io/worker.h"

#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "sdk/alloc.h"

/* More threads would only wait for the loop, which handles each result. */
#define THREADS_MAX 4U

typedef struct Job {
        WorkerTask task;
        bool is_cancelled; /* touched on the loop only */
        struct Job *next;
} Job;

/* Jobs in the order in which they came. */
typedef struct Queue {
        Job *first, *last;
} Queue;

typedef struct Thread {
        Worker *worker;
        pthread_t id;
        bool is_joinable; /* it was started and not joined yet */
        /* The worker's lock guards these. */
        bool is_running; /* it has not decided to end */
        Job *current;
} Thread;

struct Worker {
        sd_event_source *source;
        int fd; /* an eventfd: a thread tells the loop that it has finished a job, or ends */
        Thread threads[THREADS_MAX];
        size_t n_threads; /* how many may run */

        pthread_mutex_t lock; /* guards what follows */
        Queue waiting;
        Queue finished;
};

static void queue_push(Queue *queue, Job *job) {
        job->next = NULL;
        if (queue->last)
                queue->last->next = job;
        else
                queue->first = job;
        queue->last = job;
}

static Job *queue_pop(Queue *queue) {
        Job *job = queue->first;

        if (!job)
                return NULL;
        queue->first = job->next;
        if (!queue->first)
                queue->last = NULL;
        return job;
}

static void job_end(Job *job, bool report) {
        if (report && !job->is_cancelled && job->task.done)
                job->task.done(job->task.data, job->task.userdata);
        if (job->task.drop)
                job->task.drop(job->task.data);
        free(job);
}

static void queue_drop(Queue *queue) {
        for (Job *job; (job = queue_pop(queue));)
                job_end(job, false);
}

/* In a thread: takes the next job, after handing over the one that is done. The thread ends on
 * NULL, and from then on the loop knows by is_running that it must start another one. */
static Job *thread_turn(Thread *thread, Job *done) {
        Worker *worker = thread->worker;
        const uint64_t one = 1;

        pthread_mutex_lock(&worker->lock);
        if (done)
                queue_push(&worker->finished, done);
        Job *job = thread->current = queue_pop(&worker->waiting);
        thread->is_running = job != NULL;
        pthread_mutex_unlock(&worker->lock);
        /* The counter cannot overflow, and the descriptor lives until the thread is joined. */
        if ((done || !job) && write(worker->fd, &one, sizeof(one)) < 0)
                return job;
        return job;
}

static void *thread_main(void *userdata) {
        for (Job *job = NULL; (job = thread_turn(userdata, job));)
                job->task.work(job->task.data);
        return NULL;
}

static Job *worker_next_finished(Worker *worker) {
        pthread_mutex_lock(&worker->lock);
        Job *job = queue_pop(&worker->finished);
        pthread_mutex_unlock(&worker->lock);
        return job;
}

static void thread_join(Thread *thread) {
        if (thread->is_joinable)
                pthread_join(thread->id, NULL);
        thread->is_joinable = false;
}

static void thread_join_if_ended(Thread *thread) {
        pthread_mutex_lock(&thread->worker->lock);
        bool is_running = thread->is_running;
        pthread_mutex_unlock(&thread->worker->lock);
        if (!is_running)
                thread_join(thread);
}

static int on_finished(sd_event_source *source, int fd, uint32_t revents, void *userdata) {
        Worker *worker = userdata;
        uint64_t count;

        (void) source;
        (void) revents;
        if (read(fd, &count, sizeof(count)) < 0 && errno != EAGAIN)
                return -errno;
        for (Job *job; (job = worker_next_finished(worker));)
                job_end(job, true);
        for (size_t i = 0; i < THREADS_MAX; i++)
                thread_join_if_ended(&worker->threads[i]);
        return 0;
}

int worker_new(sd_event *event, Worker **ret, MrError *err) {
        _cleanup_(worker_freep) Worker *worker = mr_new(Worker, 1);

        pthread_mutex_init(&worker->lock, NULL);
        worker->n_threads = 1;
        for (size_t i = 0; i < THREADS_MAX; i++)
                worker->threads[i].worker = worker;
        worker->fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
        if (worker->fd < 0)
                return mr_fail_errno(err, errno, NULL, "cannot make an event descriptor");

        int r = sd_event_add_io(event, &worker->source, worker->fd, EPOLLIN, on_finished, worker);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot watch the worker thread");
        (void) sd_event_source_set_description(worker->source, "worker");
        *ret = TAKE(worker);
        return 0;
}

Worker *worker_free(Worker *worker) {
        Queue waiting;

        if (!worker)
                return NULL;
        pthread_mutex_lock(&worker->lock);
        waiting = worker->waiting;
        worker->waiting = (Queue){};
        pthread_mutex_unlock(&worker->lock);

        for (size_t i = 0; i < THREADS_MAX; i++)
                thread_join(&worker->threads[i]);
        queue_drop(&waiting);
        queue_drop(&worker->finished);
        sd_event_source_disable_unref(worker->source);
        if (worker->fd >= 0)
                close(worker->fd);
        pthread_mutex_destroy(&worker->lock);
        free(worker);
        return NULL;
}

void worker_use_cores(Worker *worker) {
        cpu_set_t cores;

        /* The call fails on a machine that has more cores than the set can hold. */
        size_t n = sched_getaffinity(0, sizeof(cores), &cores) < 0 ? THREADS_MAX
                                                                   : (size_t) CPU_COUNT(&cores);
        worker->n_threads = n < THREADS_MAX ? n : THREADS_MAX;
}

size_t worker_threads(const Worker *worker) {
        return worker->n_threads;
}

/* Signals belong to the loop: the new thread gets none. */
static int thread_start(Thread *thread) {
        sigset_t all, before;

        thread_join(thread);
        sigfillset(&all);
        pthread_sigmask(SIG_SETMASK, &all, &before);
        int r = pthread_create(&thread->id, NULL, thread_main, thread);
        pthread_sigmask(SIG_SETMASK, &before, NULL);
        thread->is_joinable = r == 0;
        return -r;
}

/* Queues the job. Returns a thread that the caller must start, or NULL if all run. */
static Thread *worker_push(Worker *worker, Job *job) {
        Thread *idle = NULL;

        pthread_mutex_lock(&worker->lock);
        queue_push(&worker->waiting, job);
        for (size_t i = 0; !idle && i < worker->n_threads; i++)
                idle = worker->threads[i].is_running ? NULL : &worker->threads[i];
        if (idle)
                idle->is_running = true;
        pthread_mutex_unlock(&worker->lock);
        return idle;
}

/* After a thread did not start: returns the new job, unless another thread will do it. A thread
 * ends only on an empty queue, so no older job can be left. */
static Job *worker_take_back(Worker *worker, Thread *failed) {
        bool any_runs = false;

        pthread_mutex_lock(&worker->lock);
        failed->is_running = false;
        for (size_t i = 0; i < THREADS_MAX; i++)
                any_runs |= worker->threads[i].is_running;
        Job *job = any_runs ? NULL : queue_pop(&worker->waiting);
        pthread_mutex_unlock(&worker->lock);
        return job;
}

int worker_run(Worker *worker, WorkerTask task, MrError *err) {
        Job *job = mr_new(Job, 1);

        job->task = task;
        Thread *thread = worker_push(worker, job);
        int r = thread ? thread_start(thread) : 0;
        _cleanup_free_ Job *left = r < 0 ? worker_take_back(worker, thread) : NULL;
        return left ? mr_fail_errno(err, -r, NULL, "cannot start a worker thread") : 0;
}

static void queue_cancel(Queue *queue, const void *userdata) {
        for (Job *job = queue->first; job; job = job->next)
                if (job->task.userdata == userdata)
                        job->is_cancelled = true;
}

/* Takes the jobs of an owner out of a queue. */
static Queue queue_take(Queue *queue, const void *userdata) {
        Queue kept = {}, taken = {};

        for (Job *job; (job = queue_pop(queue));)
                queue_push(job->task.userdata == userdata ? &taken : &kept, job);
        *queue = kept;
        return taken;
}

void worker_cancel(Worker *worker, const void *userdata) {
        pthread_mutex_lock(&worker->lock);
        Queue taken = queue_take(&worker->waiting, userdata);
        queue_cancel(&worker->finished, userdata);
        for (size_t i = 0; i < THREADS_MAX; i++) {
                Job *job = worker->threads[i].current;
                if (job && job->task.userdata == userdata)
                        job->is_cancelled = true;
        }
        pthread_mutex_unlock(&worker->lock);
        queue_drop(&taken);
}

bool worker_is_busy(const Worker *worker) {
        for (size_t i = 0; i < THREADS_MAX; i++)
                if (worker->threads[i].is_joinable)
                        return true;
        return worker->finished.first;
}
