<?xml version="1.0" encoding="UTF-8"?>
<!-- Packs target/borough-VERSION-PLATFORM.tar.gz. The pom runs this file, and its properties are Maven's. -->
<project name="borough-archive" default="pack">
  <property name="root" value="borough-${project.version}"/>
  <property name="stage" location="target/stage"/>
  <property name="rocksdb" value="rocksdbjni-${rocksdb.version}.jar"/>

  <!-- The platform as RocksDB names it. The first value that a property gets is the one that it keeps. -->
  <target name="platform">
    <condition property="platform" value="${natives}">
      <not><equals arg1="${natives}" arg2="host"/></not>
    </condition>
    <condition property="libc" value="-musl" else="">
      <resourcecount when="greater" count="0">
        <fileset dir="/lib" includes="libc.musl-*" erroronmissingdir="false"/>
      </resourcecount>
    </condition>
    <condition property="platform" value="osx-arm64">
      <os family="mac" arch="aarch64"/>
    </condition>
    <condition property="platform" value="osx-x86_64">
      <os family="mac"/>
    </condition>
    <condition property="platform" value="win64">
      <os family="windows"/>
    </condition>
    <condition property="platform" value="linux64${libc}" else="linux-${os.arch}${libc}">
      <os arch="amd64"/>
    </condition>
    <condition property="all">
      <equals arg1="${platform}" arg2="all"/>
    </condition>
  </target>

  <target name="stage" depends="platform">
    <delete dir="${stage}"/>
    <delete>
      <fileset dir="target" includes="*.tar.gz" erroronmissingdir="false"/>
    </delete>
    <copy todir="${stage}">
      <fileset dir="${borough.home}" includes="LICENSE java.args bin/borough conf/** lib/*.jar"
          excludes="lib/${rocksdb}"/>
      <fileset dir="src" includes="README.md"/>
    </copy>
    <copy todir="${stage}/examples" file="${checkout}/examples/target/borough-examples.jar"/>
    <copy todir="${stage}/examples" file="${checkout}/examples/src/compact/Visitors.java"/>
    <copy todir="${stage}/examples/src">
      <fileset dir="${checkout}/examples/src/main/java"/>
    </copy>
  </target>

  <target name="all-natives" depends="stage" if="all">
    <copy todir="${stage}">
      <fileset dir="${borough.home}" includes="lib/${rocksdb} lib/native/*"/>
    </copy>
  </target>

  <!-- The launcher and java.args load the library from lib/native; any other program finds it in the jar. -->
  <target name="one-native" depends="stage" unless="all">
    <patternset id="library" includes="librocksdbjni-${platform}.*"/>
    <unzip src="${borough.home}/lib/${rocksdb}" dest="${stage}/lib/native">
      <patternset refid="library"/>
    </unzip>
    <fail message="RocksDB has no library librocksdbjni-${platform}: give -Dnatives=all, or a name such as linux64">
      <condition>
        <resourcecount count="0">
          <fileset dir="${stage}/lib/native" erroronmissingdir="false"/>
        </resourcecount>
      </condition>
    </fail>
    <zip destfile="${stage}/lib/${rocksdb}" level="1" modificationtime="${project.build.outputTimestamp}">
      <zipfileset src="${borough.home}/lib/${rocksdb}" excludes="librocksdbjni-*"/>
      <fileset dir="${stage}/lib/native"/>
    </zip>
  </target>

  <target name="pack" depends="all-natives, one-native">
    <!-- The JVM tells jars apart by size and time, and the time is fixed: the launcher goes by this hash as well. -->
    <checksum algorithm="SHA-256" totalproperty="build.id" todir="target/checksums" forceoverwrite="true">
      <fileset dir="${stage}/lib" includes="*.jar"/>
    </checksum>
    <echo file="${stage}/lib/build-id" message="${build.id}&#10;"/>
    <touch datetime="${project.build.outputTimestamp}" pattern="yyyy-MM-dd'T'HH:mm:ssX">
      <fileset dir="${stage}"/>
    </touch>
    <tar destfile="target/${root}-${platform}.tar.gz" compression="gzip" longfile="posix">
      <tarfileset dir="${stage}" prefix="${root}" includes="bin/borough" filemode="755"/>
      <tarfileset dir="${stage}" prefix="${root}" excludes="bin/borough">
        <type type="file"/>
      </tarfileset>
    </tar>
    <delete dir="${stage}"/>
  </target>
</project>
