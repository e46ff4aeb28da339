/** An application that knows Thalweg only from the local Maven repository. */
package shop;
