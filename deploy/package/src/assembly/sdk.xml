<?xml version="1.0" encoding="UTF-8"?>
<!-- The SDK's archive, which adds sdk/ to the directory of the other archive: docs/operations/install.md. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>sdk</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <baseDirectory>thalweg-${project.version}</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${archive.directory}/sdk</directory>
      <outputDirectory>sdk</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${manual.directory}</directory>
      <outputDirectory>sdk</outputDirectory>
      <includes>
        <include>LICENSE</include>
        <include>THIRD-PARTY.txt</include>
      </includes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
</assembly>
