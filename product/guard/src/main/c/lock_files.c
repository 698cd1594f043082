// The files of a lock: its private directory, and lists of words that must keep their bytes.
#include "lock.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

// Memory comes first: a disk that hangs must not hold up a renewal. Without `file`, it creates a directory.
static char *create_temporary(int *file) {
    const char *parents[] = {"/dev/shm", getenv("TMPDIR"), "/tmp"};
    for (size_t i = 0; i < sizeof parents / sizeof *parents; i++) {
        char *path;
        if (parents[i] == NULL || parents[i][0] != '/' || asprintf(&path, "%s/highlander-lock-XXXXXX", parents[i]) < 0) {
            continue;
        }
        if (file == NULL ? mkdtemp(path) != NULL : (*file = mkstemp(path)) >= 0) {
            return path;
        }
        free(path);
    }
    return NULL;
}

char *lock_create_directory(void) {
    return create_temporary(NULL);
}

void lock_remove_directory(const char *directory) {
    DIR *entries = opendir(directory);
    if (entries != NULL) {
        for (struct dirent *entry; (entry = readdir(entries)) != NULL;) {
            unlinkat(dirfd(entries), entry->d_name, 0);
        }
        closedir(entries);
    }
    rmdir(directory);
}

// The file may be one of /proc, which has no size.
static char *read_all(const char *file, size_t *length) {
    int in = open(file, O_RDONLY | O_CLOEXEC);
    if (in < 0) {
        return NULL;
    }
    enum { CHUNK = 65536 };
    char *content = NULL;
    ssize_t count;
    *length = 0;
    do {
        char *larger = realloc(content, *length + CHUNK);
        count = -1;
        if (larger != NULL) {
            content = larger;
            count = read(in, content + *length, CHUNK);
        }
        *length += count > 0 ? (size_t)count : 0;
    } while (count > 0);
    close(in);
    if (count < 0) {
        free(content);
        return NULL;
    }
    return content;
}

char **lock_read_words(const char *file, size_t reserved) {
    size_t length;
    char *content = read_all(file, &length);
    if (content == NULL) {
        return NULL;
    }
    size_t count = 0;
    for (size_t i = 0; i < length; i++) {
        count += content[i] == '\0';
    }
    // One block: the pointers, and then the text that they point to.
    size_t places = reserved + count + 1;
    char **words = calloc(1, places * sizeof *words + length);
    if (words != NULL) {
        char *word = memcpy(words + places, content, length);
        for (size_t i = 0; i < count; i++, word += strlen(word) + 1) {
            words[reserved + i] = word;
        }
    }
    free(content);
    return words;
}

int lock_save_environment(const char *pid) {
    char source[64];
    snprintf(source, sizeof source, "/proc/%s/environ", pid);
    size_t length;
    char *content = read_all(source, &length);
    int out = -1;
    char *path = content == NULL ? NULL : create_temporary(&out);
    bool saved = path != NULL && write(out, content, length) == (ssize_t)length && dprintf(STDOUT_FILENO, "%s\n", path) > 0;
    if (path != NULL) {
        close(out);
        if (!saved) {
            unlink(path);
        }
    }
    free(path);
    free(content);
    return saved ? 0 : 1;
}
