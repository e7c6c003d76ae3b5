package io.borough.impl.bytecode;

import static io.borough.impl.bytecode.Instruction.skip;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Reads a method from a class file, whose format is in chapter 4 of the JVM's specification. */
final class ClassFileReader {
  private static final int INVOKE_DYNAMIC = 18;

  private final ByteBuffer file;
  private final int[] constants; // where each begins, after its tag

  private ClassFileReader(byte[] bytes) {
    file = ByteBuffer.wrap(bytes).position(8);
    constants = new int[file.getChar()];
    for (int i = 1; i < constants.length; i++) {
      int tag = file.get();
      constants[i] = file.position();
      skip(file, switch (tag) {
        case 1 -> file.getChar();
        case 7, 8, 16, 19, 20 -> 2;
        case 15 -> 3;
        case 3, 4, 9, 10, 11, 12, 17, INVOKE_DYNAMIC -> 4;
        case 5, 6 -> 8;
        default -> throw new IllegalArgumentException("the constant's tag " + tag + " is not supported");
      });
      i += tag == 5 || tag == 6 ? 1 : 0; // a long or a double takes two entries
    }
  }

  /**
   * Returns a method, or null when the class does not declare it with code.
   *
   * @param descriptor null for the first method of that name
   * @throws UncheckedIOException when the class's loader does not offer its file
   */
  static MethodCode read(Class<?> type, String name, String descriptor) {
    return open(type).method(type, name, descriptor);
  }

  /** Returns the method that a lambda or a method reference calls, given the constant of its instruction. */
  static MemberRef targetOfLambda(Class<?> type, int constant) {
    ClassFileReader reader = open(type);
    reader.method(type, "", null); // passes all methods
    ByteBuffer table = reader.attribute(reader.file, "BootstrapMethods").position(2);
    for (int left = reader.file.getChar(reader.constants[constant]); left > 0; left--) {
      skip(table, 2);
      skip(table, 2 * table.getChar());
    }
    int handle = table.getChar(table.position() + 6); // the second argument of LambdaMetafactory
    return reader.member(reader.file.getChar(reader.constants[handle] + 1));
  }

  private static ClassFileReader open(Class<?> type) {
    try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      if (in == null) {
        throw new IOException(type.getName() + " has no class file");
      }
      return new ClassFileReader(in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private MethodCode method(Class<?> type, String name, String descriptor) {
    skip(file, 6);
    skip(file, 2 * file.getChar()); // the interfaces
    for (int fields = file.getChar(); fields > 0; fields--) {
      skip(file, 6);
      attribute(file, "");
    }
    for (int methods = file.getChar(); methods > 0; methods--) {
      int modifiers = file.getChar();
      MemberRef method = new MemberRef(type.getName(), text(file.getChar()), text(file.getChar()));
      ByteBuffer code = attribute(file, "Code");
      if (code != null && method.name().equals(name)
          && (descriptor == null || method.descriptor().equals(descriptor))) {
        return code(type, method, modifiers, code);
      }
    }
    return null;
  }

  private MethodCode code(Class<?> type, MemberRef method, int modifiers, ByteBuffer attribute) {
    skip(attribute, 2);
    int localSlots = attribute.getChar();
    NavigableMap<Integer, Instruction> instructions = new TreeMap<>();
    for (ByteBuffer code = section(attribute); code.hasRemaining();) {
      instructions.put(code.position(), new Instruction(code, this::member));
    }
    List<MethodCode.Catch> catches = new ArrayList<>();
    for (int left = attribute.getChar(); left > 0; left--) {
      catches.add(new MethodCode.Catch(attribute.getChar(), attribute.getChar(), attribute.getChar(),
          className(attribute.getChar())));
    }
    NavigableMap<Integer, Integer> lines = new TreeMap<>();
    ByteBuffer table = attribute(attribute, "LineNumberTable");
    for (int left = table == null ? 0 : table.getChar(); left > 0; left--) {
      lines.put((int) table.getChar(), (int) table.getChar());
    }
    return new MethodCode(type, method, modifiers, localSlots, instructions, catches, lines);
  }

  /** Reads a list of attributes, and returns the one with that name, or null. */
  private ByteBuffer attribute(ByteBuffer bytes, String name) {
    ByteBuffer found = null;
    for (int left = bytes.getChar(); left > 0; left--) {
      boolean wanted = text(bytes.getChar()).equals(name);
      ByteBuffer content = section(bytes);
      found = wanted ? content : found;
    }
    return found;
  }

  private static ByteBuffer section(ByteBuffer bytes) {
    int length = bytes.getInt();
    skip(bytes, length);
    return bytes.slice(bytes.position() - length, length);
  }

  private MemberRef member(int index) {
    int at = constants[index];
    int nameAndType = constants[file.getChar(at + 2)];
    return new MemberRef(file.get(at - 1) == INVOKE_DYNAMIC ? "" : className(file.getChar(at)),
        text(file.getChar(nameAndType)), text(file.getChar(nameAndType + 2)));
  }

  private String className(int index) {
    return index == 0 ? null : text(file.getChar(constants[index])).replace('/', '.');
  }

  private String text(int index) {
    int at = constants[index];
    try {
      return new DataInputStream(new ByteArrayInputStream(file.array(), at, file.limit() - at)).readUTF();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
