package io.borough.verticles.schema;

import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;

/**
 * The file in which a node notes the schemas that it has served, so that it serves them again without a quorum. A lost
 * or damaged file only makes the node ask its cluster. Thread: any.
 */
final class AcceptedSchemas {
  private static final Logger LOG = EscapingLogger.of(AcceptedSchemas.class);
  private static final int MAX_DIGESTS = 4_096;

  private final Path file;
  private volatile DigestList accepted = DigestList.EMPTY;
  private boolean closed; // guarded by this

  /** Reads the file. Blocks. */
  AcceptedSchemas(Path file) {
    this.file = file;
    try {
      if (Files.exists(file)) {
        accepted = DigestList.read(Buffer.buffer(Files.readAllBytes(file)));
      }
    } catch (IOException e) {
      LOG.warn("{} cannot be read and is ignored: {}", file, e.toString());
    }
  }

  DigestList list() {
    return accepted;
  }

  /** Notes the parts of a candidate. Blocks. */
  synchronized void add(OfferedCode candidate) {
    DigestList before = accepted;
    candidate.parts().forEach(part -> accepted = accepted.with(part.digest(), MAX_DIGESTS));
    try {
      if (!closed && !accepted.equals(before)) {
        DurableFiles.replace(file, accepted.toBuffer().getBytes());
      }
    } catch (IOException e) {
      LOG.warn("{} was not written, so the next start asks the cluster for its schemas: {}", file, e.toString());
    }
  }

  /** Blocks until no write is under way, and allows no more: another node may then use the folder. */
  synchronized void close() {
    closed = true;
  }
}
