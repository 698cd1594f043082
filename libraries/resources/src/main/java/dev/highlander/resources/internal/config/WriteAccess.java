package dev.highlander.resources.internal.config;

import static java.util.Objects.requireNonNull;

import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Checks that only root and this process's account can change what a path leads to, through any of its folders and links. */
public final class WriteAccess {
    /** The group's bit is also set if an ACL lets anyone else write. */
    private static final int GROUP_OR_OTHERS_WRITE = 0b000_010_010;
    private static final int STICKY = 1 << 9;
    private static final int MAX_LINKS = 40;

    private WriteAccess() {}

    /** Returns whether that holds, and otherwise adds a problem. It holds on a file system without Unix permissions. */
    public static boolean check(Path path, Problems problems) throws IOException {
        if (!path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return true;
        }
        UserPrincipal account = account();
        Path target = path.toRealPath();
        for (Path step : steps(path.toAbsolutePath())) {
            Optional<String> flaw = flaw(step, !step.equals(target), account);
            if (flaw.isPresent()) {
                problems.add(Problem.missing(Location.of(path.toString()), "",
                        "an included file can run anything, but " + step + " " + flaw.get()));
                return false;
            }
        }
        return true;
    }

    /** Every folder, link and file that the kernel visits to resolve a path. */
    private static List<Path> steps(Path path) throws IOException {
        List<Path> steps = new ArrayList<>();
        Deque<Path> names = new ArrayDeque<>();
        path.forEach(names::add);
        Path root = requireNonNull(path.getRoot());
        Path folder = root;
        int links = 0;
        while (!names.isEmpty()) {
            Path step = folder.resolve(names.pop()).normalize();
            steps.add(step);
            if (!Files.isSymbolicLink(step)) {
                folder = step;
            } else if (++links > MAX_LINKS) {
                throw new IOException(path + " has too many levels of links");
            } else {
                Path target = Files.readSymbolicLink(step);
                for (int i = target.getNameCount() - 1; i >= 0; i--) {
                    names.push(target.getName(i));
                }
                folder = target.isAbsolute() ? root : folder;
            }
        }
        return steps;
    }

    private static Optional<String> flaw(Path step, boolean isAbove, UserPrincipal account) throws IOException {
        UserPrincipal owner = Files.getOwner(step, LinkOption.NOFOLLOW_LINKS);
        if (!owner.equals(account) && (int) Files.getAttribute(step, "unix:uid", LinkOption.NOFOLLOW_LINKS) != 0) {
            return Optional.of("belongs to " + owner.getName() + "; give it to " + account.getName() + " with chown");
        }
        int mode = (int) Files.getAttribute(step, "unix:mode", LinkOption.NOFOLLOW_LINKS);
        // In a sticky folder such as /tmp, others can add entries but replace none.
        if ((mode & GROUP_OR_OTHERS_WRITE) == 0 || Files.isSymbolicLink(step) || (isAbove && (mode & STICKY) != 0)) {
            return Optional.empty();
        }
        return Optional.of("is writable by its group or by others; run `chmod go-w " + step + "`");
    }

    /** In a container the account may have no name. */
    private static UserPrincipal account() throws IOException {
        Path self = Path.of("/proc/self");
        return Files.exists(self)
                ? Files.getOwner(self)
                : self.getFileSystem().getUserPrincipalLookupService()
                        .lookupPrincipalByName(System.getProperty("user.name"));
    }
}
