package power

// Of returns the voting power of g.Players[player], including the Shapley-Shubik index.
func Of(g Game, player int) (Index, error) {
	powerIndex, _, err := computePowerOfOne(g, player, Budget{Work: MaxWork}, withShapley)
	return powerIndex, err
}
