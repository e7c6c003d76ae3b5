<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>distribution</id>
  <formats>
    <format>dir</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet>
      <directory>src/dist/conf</directory>
      <outputDirectory>conf</outputDirectory>
    </fileSet>
  </fileSets>
  <files>
    <file>
      <source>src/dist/bin/borough</source>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
      <filtered>true</filtered>
      <lineEnding>unix</lineEnding>
    </file>
    <file>
      <source>src/dist/java.args</source>
      <outputDirectory>.</outputDirectory>
      <filtered>true</filtered>
    </file>
    <file>
      <source>${maven.multiModuleProjectDirectory}/LICENSE</source>
      <outputDirectory>.</outputDirectory>
    </file>
  </files>
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <scope>runtime</scope>
    </dependencySet>
    <!-- RocksDB unpacks its 17 MB into the temporary folder at each start, and a killed process leaves them there,
         unless it finds them here. Other platforms still do. -->
    <dependencySet>
      <outputDirectory>lib/native</outputDirectory>
      <includes>
        <include>org.rocksdb:rocksdbjni</include>
      </includes>
      <unpack>true</unpack>
      <unpackOptions>
        <includes>
          <include>librocksdbjni-linux64.so</include>
          <include>librocksdbjni-linux-aarch64.so</include>
        </includes>
      </unpackOptions>
    </dependencySet>
  </dependencySets>
</assembly>
