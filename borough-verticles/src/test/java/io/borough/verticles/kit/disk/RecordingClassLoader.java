package io.borough.verticles.kit.disk;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Loads classes once more, so that their calls of {@link File#toPath} return recorded paths. That records a library
 * call by call which makes its own {@code File} objects, as Ratis does. One folder is recorded at a time.
 */
public final class RecordingClassLoader extends ClassLoader {
  private static volatile RecordedFolder recorded;

  private final Predicate<String> names;

  /** Creates a loader of the classes with these names; all others are those of the tests. */
  public RecordingClassLoader(Predicate<String> names) {
    super(RecordingClassLoader.class.getClassLoader());
    this.names = names;
  }

  /** Sets the folder that is recorded; null for none. */
  public static void record(RecordedFolder folder) {
    recorded = folder;
  }

  /** Called by the loaded classes instead of {@link File#toPath}. */
  public static Path toPath(File file) {
    RecordedFolder folder = recorded;
    Path path = Path.of(file.getPath());
    return folder != null && path.startsWith(folder.real()) ? folder.file(path.toString()).toPath() : path;
  }

  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    Class<?> known = names.test(name) ? findLoadedClass(name) : super.loadClass(name, resolve);
    if (known != null) {
      return known;
    }
    try (InputStream original = getResourceAsStream(name.replace('.', '/') + ".class")) {
      ClassWriter changed = new ClassWriter(0);
      new ClassReader(original).accept(new Redirection(changed), 0);
      byte[] bytes = changed.toByteArray();
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  private static final class Redirection extends ClassVisitor {
    Redirection(ClassVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] exceptions) {
      return new MethodVisitor(api, super.visitMethod(access, name, type, signature, exceptions)) {
        @Override
        public void visitMethodInsn(int opcode, String owner, String called, String descriptor, boolean ofInterface) {
          if (owner.equals("java/io/File") && called.equals("toPath")) {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, RecordingClassLoader.class.getName().replace('.', '/'), called,
                "(Ljava/io/File;)Ljava/nio/file/Path;", false);
          } else {
            super.visitMethodInsn(opcode, owner, called, descriptor, ofInterface);
          }
        }
      };
    }
  }
}
