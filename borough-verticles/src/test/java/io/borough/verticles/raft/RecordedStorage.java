package io.borough.verticles.raft;

import java.io.File;
import java.util.function.Function;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/** A replica's folder as a state machine gets it from Ratis, without Ratis. */
public final class RecordedStorage implements RaftStorage, RaftStorageDirectory {
  private final Function<String, File> files;

  /**
   * Creates a storage.
   *
   * @param files returns a file of the replica's folder by its name, the folder itself for an empty name
   */
  public RecordedStorage(Function<String, File> files) {
    this.files = files;
  }

  @Override
  public void initialize() { }

  @Override
  public RaftStorageDirectory getStorageDir() {
    return this;
  }

  @Override
  public File getRoot() {
    return files.apply("");
  }

  @Override
  public File getCurrentDir() {
    return files.apply("current");
  }

  @Override
  public File getStateMachineDir() {
    return files.apply("sm");
  }

  @Override
  public File getTmpDir() {
    return files.apply("tmp");
  }

  @Override
  public boolean isHealthy() {
    return true;
  }

  @Override
  public RaftStorageMetadataFile getMetadataFile() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CorruptionPolicy getLogCorruptionPolicy() {
    return CorruptionPolicy.EXCEPTION;
  }

  @Override
  public void close() { }
}
