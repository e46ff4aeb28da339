<?xml version="1.0"?>
<!DOCTYPE module PUBLIC
    "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- The limits of files. Layout is Spotless' business, methods are MethodShapeTest's. No finding can be suppressed. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="severity" value="error"/>
  <property name="fileExtensions" value="java"/>

  <module name="FileLength">
    <property name="max" value="500"/>
  </module>

  <!-- Code is wrapped by Spotless, comments by hand. -->
  <module name="RegexpSingleline">
    <property name="format" value="^(?=.{121})\s*(/\*|\*|//)"/>
    <property name="message" value="A comment has more than 120 columns."/>
  </module>

  <!-- Every package says what lives there. A test package shares the description of the package it tests. -->
  <module name="JavadocPackage"/>
  <module name="SuppressionSingleFilter">
    <property name="checks" value="JavadocPackage"/>
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
  </module>
</module>
