/** A Fleet can't generate its Releases. The message gives the field, the problem and a hint. */
export class FleetError extends Error {
  override readonly name = 'FleetError';
}
