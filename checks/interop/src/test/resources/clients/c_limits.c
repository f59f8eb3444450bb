/* A client of a server that reaches its limits; RefusalsTest describes the steps. Arguments: the server and a name. */
#include <semaphore.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <zookeeper/zookeeper.h>

static sem_t connected, signalled;
static atomic_int losses;

static void watcher(zhandle_t *zh, int type, int state, const char *path, void *context) {
    if (type != ZOO_SESSION_EVENT) {
        sem_post(&signalled);
    } else if (state == ZOO_CONNECTED_STATE) {
        sem_post(&connected);
    } else {
        losses++;
    }
}

static const char *outcome(int code) {
    return code == ZOK || code == ZNONODE ? "accepted" : "refused";
}

static int perform(zhandle_t *zh, const char *verb, const char *path, int size) {
    static char value[2000000], ids[20000][12];
    static struct ACL entries[20000];
    struct Stat stat;
    if (strcmp(verb, "create") == 0) {
        return zoo_create(zh, path, value, size, &ZOO_OPEN_ACL_UNSAFE, ZOO_EPHEMERAL | ZOO_SEQUENCE, NULL, 0);
    } else if (strcmp(verb, "watch") == 0) {
        return zoo_exists(zh, path, 1, &stat);
    } else if (strcmp(verb, "protect") == 0) {
        for (int i = 0; i < size; i++) {
            snprintf(ids[i], sizeof(ids[i]), "%d", i);
            entries[i] = (struct ACL) {ZOO_PERM_ALL, {"auth", ids[i]}};
        }
        return zoo_set_acl(zh, path, -1, &(struct ACL_vector) {size, entries});
    }
    return sem_wait(&signalled);
}

int main(int count, char **arguments) {
    static char step[100], verb[100], path[1000000], login[1000], held[100];
    int size;
    struct Stat stat;
    setvbuf(stdout, NULL, _IOLBF, 0);
    zoo_set_debug_level(ZOO_LOG_LEVEL_ERROR);
    sem_init(&connected, 0, 0);
    sem_init(&signalled, 0, 0);
    memset(login, 'u', 900);
    strcat(login, ":secret");
    snprintf(held, sizeof(held), "/held/%s", arguments[2]);

    zhandle_t *zh = zookeeper_init(arguments[1], watcher, 60000, NULL, NULL, 0);
    sem_wait(&connected);
    zoo_add_auth(zh, "digest", login, strlen(login), NULL, NULL);
    if (zoo_create(zh, held, "", 0, &ZOO_OPEN_ACL_UNSAFE, ZOO_EPHEMERAL, NULL, 0) != ZOK
        || zoo_exists(zh, "/signal", 1, &stat) != ZNONODE) {
        return 1;
    }
    puts("ready");
    while (scanf("%99s %99s %999999s %d", step, verb, path, &size) == 4) {
        int code = perform(zh, verb, path, size);
        printf("%s %s after %d changes of state\n", step, outcome(code), losses);
    }
    return 0;
}
