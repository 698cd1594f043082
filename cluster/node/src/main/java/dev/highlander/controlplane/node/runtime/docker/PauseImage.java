package dev.highlander.controlplane.node.runtime.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import dev.highlander.controlplane.node.runtime.StartRefused;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;

/**
 * Builds the pause image, whose container holds a pod's namespaces, so that a node needs no registry for it.
 *
 * <p>It contains a single-segment ELF program that loops on the {@code pause} system call, or on an empty {@code ppoll}
 * where {@code pause} does not exist.
 */
final class PauseImage {
    private static final String NAME = "highlander-pause-1";
    private static final int ADDRESS = 0x400000;
    private static final int HEADERS = 64 + 56;

    /** The supported architectures. */
    private enum Processor {
        /** {@code mov eax, 34; syscall; jmp} to the beginning. */
        AMD64("amd64", 62, "b822000000" + "0f05" + "ebf7"),
        /** {@code mov x0..x4, #0; mov x8, #73; svc #0; b} to the beginning. */
        ARM64("arm64", 183,
                "000080d2" + "010080d2" + "020080d2" + "030080d2" + "040080d2" + "280980d2" + "010000d4" + "f9ffff17");

        private final String name;
        private final int machine;
        private final String code;

        Processor(String name, int machine, String code) {
            this.name = name;
            this.machine = machine;
            this.code = code;
        }

        static Processor of(String architecture) throws StartRefused {
            return switch (architecture.toLowerCase(Locale.ROOT)) {
                case "x86_64", "amd64" -> AMD64;
                case "aarch64", "arm64" -> ARM64;
                default -> throw new StartRefused("CreatePodSandboxError",
                        "there is no pause program for the processor " + architecture);
            };
        }
    }

    private PauseImage() {}

    /** Loads the image if Docker lacks it, and returns its name. */
    static String ensure(DockerClient engine) throws StartRefused, IOException {
        try {
            engine.inspectImageCmd(NAME).exec();
        } catch (NotFoundException _) {
            Processor processor = Processor.of(String.valueOf(engine.infoCmd().exec().getArchitecture()));
            byte[] files = ImageArchive.tar(Map.of("pause", program(processor)));
            engine.loadImageCmd(new ByteArrayInputStream(ImageArchive.of(NAME + ":latest", processor.name, files)))
                    .exec();
        }
        return NAME;
    }

    private static byte[] program(Processor processor) {
        byte[] code = HexFormat.of().parseHex(processor.code);
        int size = HEADERS + code.length;
        ByteBuffer file = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
        file.put(new byte[]{0x7f, 'E', 'L', 'F', 2, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0});
        // The ELF header: an executable whose entry point follows the headers.
        file.putShort((short) 2).putShort((short) processor.machine).putInt(1).putLong(ADDRESS + HEADERS);
        file.putLong(64).putLong(0).putInt(0).putShort((short) 64).putShort((short) 56).putShort((short) 1);
        file.putShort((short) 0).putShort((short) 0).putShort((short) 0);
        // The program header: the whole file is one readable, executable segment.
        file.putInt(1).putInt(5).putLong(0).putLong(ADDRESS).putLong(ADDRESS).putLong(size).putLong(size);
        file.putLong(0x1000);
        return file.put(code).array();
    }
}
